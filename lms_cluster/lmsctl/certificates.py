"""`lmsctl certificates`: the cluster's own authority, and a certificate for each of its processes."""

import argparse
import secrets
from collections.abc import Iterable
from datetime import UTC, datetime, timedelta
from ipaddress import ip_address
from pathlib import Path
from typing import Final

from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.x509.oid import NameOID

from lms_cluster.config import CLUSTER_FILE, ClusterConfig, load_config
from lms_cluster.lmsctl.errors import CommandFailed
from protos.shared.tls import AUTHORITY, CLIENT, RESERVED_NAMES, RUNNER, TUTOR
from storage.files import exists, write_atomically

TLS_FOLDER: Final = "tls"
AUTHORITY_LIFETIME: Final = timedelta(days=3650)
LIFETIME: Final = timedelta(days=730)
TOLERANCE: Final = timedelta(hours=1)
"""Certificates are valid from so long before their creation, for machines whose clock is behind."""


def add_commands(areas: argparse._SubParsersAction[argparse.ArgumentParser]) -> None:
    command = areas.add_parser("certificates", help="create or renew the certificates of a cluster")
    command.add_argument("folder", type=Path, metavar="FOLDER", help="has the cluster.toml, and gets tls/")
    command.set_defaults(run=_certificates)


def _certificates(arguments: argparse.Namespace) -> None:
    """Raises CommandFailed, ConfigError, OSError."""
    config = load_config(arguments.folder / CLUSTER_FILE)
    target = write_certificates(arguments.folder, config)
    print(f"{target} has certificates for {LIFETIME.days} days.")
    print(f"Copy them and {AUTHORITY}.crt to their machines. Running processes use them without a restart.")
    if config.tls is None:
        print(
            f'The cluster does not use them yet: set tls = "{TLS_FOLDER}" in cluster.toml, above the nodes.'
        )


def authority_key_file(folder: Path) -> Path:
    """The authority's key is beside the folder, so that it is not copied to the machines with it."""
    return folder.resolve().with_name(f"{folder.resolve().name}-ca.key")


def write_certificates(folder: Path, config: ClusterConfig) -> Path:
    """Returns their folder. The authority keeps its key and its name when it is renewed, so old and new
    certificates accept each other. Raises CommandFailed, OSError."""
    if reserved := sorted(RESERVED_NAMES & config.addresses.keys()):
        raise CommandFailed(f"a node with a certificate cannot have the id {reserved[0]}")
    target = config.tls or folder / TLS_FOLDER
    target.mkdir(mode=0o700, exist_ok=True)
    key_file, certificate_file = authority_key_file(folder), target / f"{AUTHORITY}.crt"
    if exists(certificate_file):
        if not exists(key_file):
            raise CommandFailed(f"{key_file} is missing: only this key can renew the certificates")
        key, issuer = _read_authority(key_file, certificate_file)
    elif exists(key_file):
        raise CommandFailed(f"{key_file} belongs to another cluster. Move it away, or use another folder")
    else:
        # Of several authorities in one ca.crt, TLS tries only the first with the right name.
        issuer = _name(f"Homeroom authority {secrets.token_hex(4)}")
        key = ec.generate_private_key(ec.SECP256R1())
        _write_key(key_file, key)
    now = datetime.now(UTC)
    _write_certificate(certificate_file, _sign(issuer, key, issuer, key, (), now, AUTHORITY_LIFETIME))
    hosts = {node.id: (node.host,) for node in config.nodes}
    tutors = tuple(dict.fromkeys(address.rpartition(":")[0] for address in config.tutors))
    for name, own_hosts in {**hosts, TUTOR: tutors, CLIENT: (), RUNNER: ()}.items():
        own_key = ec.generate_private_key(ec.SECP256R1())
        certificate = _sign(_name(name), own_key, issuer, key, own_hosts, now, LIFETIME)
        _write_key(target / f"{name}.key", own_key)
        _write_certificate(target / f"{name}.crt", certificate)
    return target


def _read_authority(key_file: Path, certificate_file: Path) -> tuple[ec.EllipticCurvePrivateKey, x509.Name]:
    """Raises CommandFailed, OSError."""
    try:
        key = serialization.load_pem_private_key(key_file.read_bytes(), None)
        authority = x509.load_pem_x509_certificate(certificate_file.read_bytes())
    except TypeError, ValueError:
        raise CommandFailed(f"{key_file} or {certificate_file} is damaged: restore it from a copy") from None
    if not isinstance(key, ec.EllipticCurvePrivateKey) or key.public_key() != authority.public_key():
        raise CommandFailed(f"{key_file} is not the key of {certificate_file}; nothing was changed")
    return key, authority.subject


def _name(common_name: str) -> x509.Name:
    return x509.Name([x509.NameAttribute(NameOID.COMMON_NAME, common_name)])


def _sign(
    subject: x509.Name,
    own_key: ec.EllipticCurvePrivateKey,
    issuer: x509.Name,
    authority_key: ec.EllipticCurvePrivateKey,
    hosts: Iterable[str],
    now: datetime,
    lifetime: timedelta,
) -> x509.Certificate:
    builder = (
        x509.CertificateBuilder()
        .subject_name(subject)
        .issuer_name(issuer)
        .public_key(own_key.public_key())
        .serial_number(x509.random_serial_number())
        .not_valid_before(now - TOLERANCE)
        .not_valid_after(now + lifetime)
        .add_extension(x509.BasicConstraints(ca=own_key is authority_key, path_length=None), critical=True)
    )
    if names := [_alternative_name(host) for host in hosts]:
        builder = builder.add_extension(x509.SubjectAlternativeName(names), critical=False)
    return builder.sign(authority_key, hashes.SHA256())


def _alternative_name(host: str) -> x509.GeneralName:
    try:
        return x509.IPAddress(ip_address(host.strip("[]")))
    except ValueError:
        return x509.DNSName(host)


def _write_certificate(path: Path, certificate: x509.Certificate) -> None:
    write_atomically(path, certificate.public_bytes(serialization.Encoding.PEM), mode=0o644)


def _write_key(path: Path, key: ec.EllipticCurvePrivateKey) -> None:
    data = key.private_bytes(
        serialization.Encoding.PEM, serialization.PrivateFormat.PKCS8, serialization.NoEncryption()
    )
    write_atomically(path, data, mode=0o600)
