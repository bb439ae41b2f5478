"""Checks the site's certificate, because HAProxy would serve an expired or wrong one without complaint."""

from datetime import UTC, datetime

from cryptography import x509
from cryptography.hazmat.primitives.serialization import load_pem_private_key

from . import Refusal


def check(pem: bytes, domain: str) -> None:
    try:
        certificate = x509.load_pem_x509_certificate(pem)
        key = load_pem_private_key(pem, password=None)
        names = [str(name.value) for name in certificate.extensions.get_extension_for_class(x509.SubjectAlternativeName).value]
    except (ValueError, TypeError, x509.ExtensionNotFound) as error:
        raise Refusal(f"certificate_files must hold the site's certificate first, and its key without a password: {error}") from error

    if key.public_key() != certificate.public_key():
        raise Refusal("The key in certificate_files doesn't belong to the first certificate.")
    if domain not in names and "*." + domain.partition(".")[2] not in names:
        raise Refusal(f"The certificate in certificate_files is for {', '.join(names)}, and not for {domain}.")
    if certificate.not_valid_after_utc < datetime.now(UTC):
        raise Refusal(f"The certificate in certificate_files expired on {certificate.not_valid_after_utc:%Y-%m-%d}.")
