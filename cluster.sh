#!/usr/bin/env bash
# Creates the virtual environment if necessary, then runs the Python program for the command.
set -euo pipefail
export HOMEROOM_CALLED_FROM=$PWD
cd "$(dirname "${BASH_SOURCE[0]}")"

usage() {
    cat <<'END'
Installs what it needs into .venv on first use.

./cluster.sh demo                    start a classroom with a demo course and open the chat; without a terminal, play a tour
./cluster.sh new                     open your own course, or create it
./cluster.sh chat [USER]             open the chat; USER is a user of the demo course
./cluster.sh sync FOLDER             make the course match a folder; with --export, write the course into one
./cluster.sh telegram                run the Telegram bot, with the token in TELEGRAM_BOT_TOKEN
./cluster.sh test [PYTEST ARGUMENTS] run the tests

./cluster.sh up [--nodes N]          start the tutor and N nodes (3)
./cluster.sh down                    stop them; the data is kept
./cluster.sh status                  show the state of each node
./cluster.sh watch [--text]          show live how the nodes agree, in the browser or as text
./cluster.sh watch --at 10:42        show what happened to the nodes at that time
./cluster.sh logs [NODE|tutor]       show the logs
./cluster.sh kill NODE|leader|tutor  kill a process with SIGKILL
./cluster.sh restart NODE|tutor      start it again
./cluster.sh add [NODE]              add a node to the running cluster
./cluster.sh remove NODE             remove a node permanently
./cluster.sh roll                    restart all nodes, one after the other

./cluster.sh load [--clients N] [--seconds S]   simulate students and instructors
./cluster.sh chaos [--minutes M] [--seed S]     test a cluster under random failures
./cluster.sh classday                           simulate two weeks of a course, with one node killed every day

docs/operators.md has the details.
END
}

find_python() {
    local candidate
    for candidate in python3 python3.14 python3.13 python3.12 python3.11; do
        if "$candidate" -c 'import sys; sys.exit(sys.version_info < (3, 11))' 2>/dev/null; then
            echo "$candidate"
            return
        fi
    done
    echo "Homeroom needs Python 3.11 or newer; none was found." >&2
    exit 1
}

# Installs the package with the given extras, if any, again only if pyproject.toml or constraints.txt has changed.
need() {
    local extras=${1:-} package=. python part state missing=
    state=$(cat pyproject.toml constraints.txt | cksum | cut -d' ' -f1)
    for part in homeroom ${extras//,/ }; do
        [ -e ".venv/installed-$part-$state" ] || missing=1
    done
    [ -n "$missing" ] || return 0
    if [ ! -x .venv/bin/pip ]; then
        python=$(find_python)
        echo "creating the virtual environment in .venv …" >&2
        "$python" -m venv .venv
    fi
    [ -z "$extras" ] || package=".[$extras]"
    echo "installing homeroom${package#.}; this takes a few minutes the first time …" >&2
    # --no-compile: most modules of torch are never imported.
    # --only-binary: building these takes long, and fails without compilers for C++ and Rust.
    if ! .venv/bin/python -m pip install --no-compile --quiet --disable-pip-version-check \
        --only-binary cryptography,grpcio,hf-xet,numpy,safetensors,tokenizers -c constraints.txt -e "$package" \
        2> >(grep -v '^WARNING: Location' >&2); then
        echo "The installation failed. Check the network. If pip found no matching version, a package is not available" >&2
        echo "for $(uname -sm) with $(.venv/bin/python --version): see Quick start in README.md." >&2
        exit 1
    fi
    for part in homeroom ${extras//,/ }; do
        touch ".venv/installed-$part-$state"
    done
}

run_homeroom() {
    export HOMEROOM_COMMAND=./cluster.sh # for messages
    exec .venv/bin/python -m demo "$@"
}

# Space that the files of a complete test run need.
TEST_ROOM_KB=4000000

command=${1:-help}
[ $# -gt 0 ] && shift
case "$command" in
    demo | new | chat | sync | telegram | up | down | status | kill | restart | add | remove | roll | logs | watch) need; run_homeroom "$command" "$@" ;;
    test)
        if [ "$(uname -sm)" = "Darwin x86_64" ]; then
            echo "The tests need PyTorch, which no longer supports Macs with Intel processors. The other commands do not need it." >&2
            exit 1
        fi
        need torch,dev
        # In memory, commits do not wait for a disk. The tests only kill processes, which loses no files there.
        room=$(df -Pk /dev/shm 2>/dev/null | awk 'NR == 2 { print $4 }') || true
        [ "${room:-0}" -lt "$TEST_ROOM_KB" ] || export TMPDIR=/dev/shm
        # The tests start hundreds of processes, which share compiled modules.
        unset PYTHONDONTWRITEBYTECODE
        if [ $# -eq 0 ]; then
            # In the first run, all workers would compile the same modules at the same time. They report any errors.
            [ -d tests/system/__pycache__ ] || .venv/bin/python -m pytest --collect-only >/dev/null || true
            # More workers than CPUs, because many tests wait for processes. Each worker imports everything once more.
            set -- --numprocesses 6 --dist loadfile --no-loadscope-reorder
        fi
        exec .venv/bin/python -m pytest "$@"
        ;;
    load) need; exec .venv/bin/python -m bench.load "$@" ;;
    chaos) need dev; exec .venv/bin/python -m tests.chaos "$@" ;;
    classday) need dev; exec .venv/bin/python -m tests.classday "$@" ;;
    help | -h | --help) usage ;;
    *) echo "cluster.sh: unknown command $command" >&2; usage >&2; exit 2 ;;
esac
