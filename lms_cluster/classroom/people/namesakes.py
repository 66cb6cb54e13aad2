"""A roster makes the username smith from smith@example.org. At the university, smith may be somebody else."""

from protos.command_pb2 import ProviderIdentity
from protos.shared import fixed_unicode
from protos.texts import is_same_name
from storage.state.models.people import User


def vouches_for_address(identity: ProviderIdentity, user: User) -> bool:
    """Whether the provider has verified the user's address, or that is its username in its own domain."""
    address = fixed_unicode.lower(user.email)
    name, _, domain = address.partition("@")
    host = identity.issuer.partition("//")[2].partition("/")[0].partition(":")[0]
    return address in identity.addresses or (name == identity.username and _is_within(host, domain))


def has_other_address_in_domain(identity: ProviderIdentity, user: User) -> bool:
    domain = fixed_unicode.lower(user.email).partition("@")[2]
    is_in_domain = any(address.endswith(f"@{domain}") for address in identity.addresses)
    return is_in_domain and not vouches_for_address(identity, user)


def is_named_after_foreign_address(user: User, identity: ProviderIdentity) -> bool:
    is_named = fixed_unicode.lower(user.email).startswith(f"{identity.username}@")
    return is_named and not vouches_for_address(identity, user)


def may_be_namesake(identity: ProviderIdentity, user: User) -> bool:
    """Whether an equal username leaves a doubt. The addresses decide if both are known, or else the names."""
    if not identity.username or vouches_for_address(identity, user):
        return False
    if user.email and identity.stated_address:
        return identity.stated_address != fixed_unicode.lower(user.email)
    return is_named_after_foreign_address(user, identity) or not is_same_name(
        identity.display_name, user.display_name
    )


def _is_within(host: str, domain: str) -> bool:
    return bool(domain) and f".{host}".endswith(f".{domain}")
