"""Mistakes that let somebody into an account that they have not proved."""

from tests.mutants.mutant import Mutant

MODEL = "tests/accounts/test_model.py"
# For faults that need an order of steps which the model's first seed does not have.
PROVIDER_RULES = "tests/lms_cluster/classroom/people/test_provider_accounts.py"
RESTORE_RULES = "tests/accounts/test_revocation.py"
PEOPLE = "lms_cluster/classroom/people"
REVOCATION = "lms_cluster/classroom/privacy/revocation.py"

ACCOUNTS = (
    Mutant(
        f"{PEOPLE}/provider_accounts.py",
        "if user is not None and account is None:",
        "if False:",
        "a session that was left at the university claims an account again after a restore",
        PROVIDER_RULES,
    ),
    Mutant(
        "lms_cluster/node/data_dir.py", "node_id, revoke,", "node_id,", "a restore revokes nothing", MODEL
    ),
    Mutant("storage/recovery.py", "[entry, *following]", "[entry]", "a recovery revokes nothing", MODEL),
    Mutant(
        REVOCATION,
        "is OnRestore.ROW_DELETED:",
        "is OnRestore.ROW_DELETED and column.model.__name__ != 'LinkCode':",
        "a restore revives links",
        MODEL,
    ),
    Mutant(
        "storage/state/models/invitations.py",
        "TextField(), OnRestore.REVOKED",
        "TextField(), OnRestore.KEPT",
        "a restore revives the invitation",
        MODEL,
    ),
    Mutant(
        "storage/state/models/invitations.py",
        "unique=True), OnRestore.REVOKED",
        "unique=True), OnRestore.KEPT",
        "a restore revives requests to join",
        RESTORE_RULES,
    ),
    Mutant(
        REVOCATION,
        'arrived=True, password_hash=""',
        "arrived=True",
        "a restore with a reset keeps passwords",
        MODEL,
    ),
    Mutant(
        REVOCATION,
        "ProviderAccount.delete().execute()",
        "pass",
        "a restore with a reset keeps university accounts",
        RESTORE_RULES,
    ),
    Mutant(REVOCATION, "is_restored=True, ", "", "a restore undoes a sign-out at a shared computer", MODEL),
    Mutant(
        f"{PEOPLE}/provider_accounts.py",
        "is_free = _is_prepared(user, identity)",
        "is_free = True",
        "an equal username opens an account in use",
        MODEL,
    ),
    Mutant(
        REVOCATION,
        "User.update(is_restored=True).execute()",
        "pass",
        "a restore makes an account unused again",
        MODEL,
    ),
    Mutant(
        f"{PEOPLE}/provider_accounts.py",
        'raise lms_error("CONNECTION_RESTORED")',
        "pass",
        "a restore revives a university account",
        MODEL,
    ),
    Mutant(f"{PEOPLE}/mailboxes.py", " | Mailbox.is_restored", "", "a restore revives an address", MODEL),
    Mutant(
        f"{PEOPLE}/namesakes.py",
        "if user.email and identity.stated_address:",
        "if False:",
        "a namesake with another address gets an unused account",
        MODEL,
    ),
    Mutant(
        f"{PEOPLE}/authentications.py",
        "~Session.is_added_device & ",
        "",
        "an unattended session connects a stranger through an added device",
        MODEL,
    ),
    Mutant(
        f"{PEOPLE}/reconnection.py",
        "ProviderAccount.profile_sha256 == identity.profile_sha256",
        "ProviderAccount.user == identity.username",
        "a namesake is reconnected",
        PROVIDER_RULES,
    ),
    Mutant(
        f"{PEOPLE}/reconnection.py",
        'raise lms_error("SUBJECT_CHANGED")',
        "pass",
        "a new subject needs no administrator",
        MODEL,
    ),
    Mutant(
        f"{PEOPLE}/authentications.py",
        "update(signed_out_ms=now_ms, ended_ms=ProviderAccount.authenticated_ms)",
        "update(signed_out_ms=0)",
        "the university's session outlasts a sign-out",
        PROVIDER_RULES,
    ),
    Mutant(
        f"{PEOPLE}/sign_in_links.py",
        "Session.delete().where(among(Session.user, usernames)).execute()",
        "pass",
        "the earlier owner stays signed in",
        MODEL,
    ),
)
