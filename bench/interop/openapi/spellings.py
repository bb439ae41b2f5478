"""A Schemathesis check that invalid requests are rejected, which allows for the spellings in the document's introduction."""

import itertools
from collections.abc import Iterator
from typing import Any

import jsonschema_rs
import schemathesis
from schemathesis.core.failures import AcceptedNegativeData
from schemathesis.core.parameters import ParameterLocation
from schemathesis.specs.openapi.checks import negative_data_rejection

BOOLEANS = {"true": True, "t": True, "1": True, "false": False, "f": False, "0": False}
MAX_READINGS = 10_000


def readings(value: Any) -> Iterator[Any]:
    """Yields a value, and then the values that it is another spelling of."""
    if isinstance(value, dict):
        yield from (dict(zip(value, items)) for items in readings(list(value.values())))
        return
    if isinstance(value, list):
        yield from map(list, itertools.islice(itertools.product(*map(readings, value)), MAX_READINGS))
        if not value:
            yield {}
        return

    yield value
    if isinstance(value, bool) or not isinstance(value, (str, int, float)):
        return

    text = str(value).strip().lower()
    if text in BOOLEANS:
        yield BOOLEANS[text]

    if not isinstance(value, str):
        if value >= 0 and value == int(value):
            yield str(int(value))
        return
    try:
        yield float(text)
    except ValueError:
        pass


def is_respelled(value: Any, schema: Any) -> bool:
    """Reports whether a value is invalid only because of its spelling."""
    validator = jsonschema_rs.Draft202012Validator(schema)
    return not validator.is_valid(value) and any(map(validator.is_valid, readings(value)))


@schemathesis.check
def invalid_values_are_rejected(ctx: schemathesis.CheckContext, response: schemathesis.Response, case: schemathesis.Case) -> None:
    try:
        negative_data_rejection(ctx, response, case)
    except AcceptedNegativeData:
        if "x-ignored-fields" in response.headers and case.operation.path in ("/send", "/outbox"):
            return  # in a text, a field of the wrong type may be the caller's own

        body = case.operation.get_body_for_media_type(case.media_type) if case.media_type else None
        if body is not None and is_respelled(case.body, body.optimized_schema):
            return
        if not is_respelled(dict(case.query), case.operation.get_parameter_set(ParameterLocation.QUERY).schema):
            raise
