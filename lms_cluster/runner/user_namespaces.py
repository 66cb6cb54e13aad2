"""Finds the setting of the kernel that denies bubblewrap its user namespace."""

import shlex
from pathlib import Path
from typing import Final

SYSCTL: Final = Path("/proc/sys")
PROFILE: Final = Path(__file__).with_name("bwrap.apparmor")
_INSTALLED: Final = "/etc/apparmor.d/homeroom-bwrap"
_SWITCHES: Final = {"user.max_user_namespaces": 10_000, "kernel.unprivileged_userns_clone": 1}
"""Settings whose value 0 turns user namespaces off, each with a value that turns them on."""


def advice() -> str:
    """What to do about a sandbox that does not start."""
    for name, value in _SWITCHES.items():
        if _setting(name) == "0":
            return (
                "The sandbox needs user namespaces, which are turned off. Turn them on:\n"
                f"  echo {name}={value} | sudo tee -a /etc/sysctl.d/99-homeroom.conf\n"
                "  sudo sysctl --system"
            )
    if _setting("kernel.apparmor_restrict_unprivileged_userns") == "1":
        return (
            "The sandbox needs user namespaces. Ubuntu 24.04 and later allow them only to programs with an "
            "AppArmor profile. Install this one for /usr/bin/bwrap, and start the runner again:\n"
            f"  sudo install -m 644 {shlex.quote(str(PROFILE))} {_INSTALLED}\n"
            f"  sudo apparmor_parser --replace {_INSTALLED}\n"
            "In a container that does not help: use a virtual machine."
        )
    return (
        "The sandbox needs bubblewrap 0.8 or later and user namespaces. Containers restrict them, so use a "
        "virtual machine instead."
    )


def _setting(name: str) -> str:
    """Empty if this kernel does not have the setting."""
    try:
        return SYSCTL.joinpath(*name.split(".")).read_text(encoding="ascii").strip()
    except OSError:
        return ""
