#!/bin/bash
# Finds the Python for the services of a server. steps.sh and cluster.sh read this file.
SERVER_MINOR=15

# Prints the interpreter's path. The services cannot read home folders, where pyenv and uv install by default.
server_python() {
  local python version
  while read -r python; do
    [[ ! "$python $(readlink -f "$python")" =~ (^| )/(root|home)/ ]] || continue
    version=$("$python" --version 2>/dev/null </dev/null) || continue
    if [[ $version =~ ^Python\ 3\.([0-9]+) ]] && ((BASH_REMATCH[1] >= SERVER_MINOR)); then
      echo "$python"
      return
    fi
  done < <(type -aP "python3.$SERVER_MINOR" python3)
  echo "This server needs Python 3.$SERVER_MINOR or newer, outside /root and /home, such as /usr/local/bin/python3.$SERVER_MINOR." \
    "Install it, and run the command again. See docs/operators/installation.md#python." >&2
  return 1
}

# Debian and Ubuntu have this part of their own Python in a separate package.
add_venv_module() {
  local package
  ! "$1" -c 'import ensurepip' 2>/dev/null || return 0
  package=$(basename "$(readlink -f "$1")")-venv
  echo "Installing $package"
  # Standard input may have a script's answers for the installation, which apt would use up.
  apt-get -qq update </dev/null
  DEBIAN_FRONTEND=noninteractive apt-get -qq -o DPkg::Lock::Timeout=600 install "$package" </dev/null >/dev/null
}
