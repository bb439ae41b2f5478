"""Recovers the texts that YAML has read as something else. Ansible passes on secret: 00123456 as the number 42798."""

from collections.abc import Iterable
from pathlib import Path
from typing import Any

import yaml

GUESSES = ("tag:yaml.org,2002:int", "tag:yaml.org,2002:float", "tag:yaml.org,2002:bool")


class Spellings:
    """How an inventory file spells its numbers and booleans. It knows nothing of other files, such as a vault."""

    def __init__(self, inventory: Path) -> None:
        self.texts = {(key, str(yaml.safe_load(text))): text for key, text in guesses(yaml.compose(inventory.read_bytes()))}

    def of_texts(self, fields: dict[str, Any]) -> dict[str, Any]:
        """Restores a section whose values are all texts."""
        return {key: self.of_texts(value) if isinstance(value, dict) else self.text(key, value) for key, value in fields.items()}

    def of_settings(self, settings: dict[str, Any]) -> dict[str, Any]:
        """Restores the numbers that would be written differently. The node knows which flags are texts, and parses the others."""
        texts = {flag: self.text(flag, value) for flag, value in settings.items() if type(value) in (int, float) and value != 0}
        return settings | {flag: text for flag, text in texts.items() if text != str(settings[flag])}

    def text(self, key: str, value: object) -> object:
        return value if isinstance(value, str) else self.texts.get((key, str(value)), value)


def guesses(node: yaml.Node | None) -> Iterable[tuple[str, str]]:
    if isinstance(node, yaml.MappingNode):
        for key, value in node.value:
            if value.tag in GUESSES:
                yield key.value, value.value
            yield from guesses(value)
