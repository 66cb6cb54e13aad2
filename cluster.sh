#!/usr/bin/env bash
# Creates the virtual environment if necessary, then runs the Python program for the command.
set -euo pipefail
export HOMEROOM_CALLED_FROM=$PWD
cd "$(dirname "${BASH_SOURCE[0]}")"
# Many containers set this, and every process would then compile its modules again.
unset PYTHONDONTWRITEBYTECODE

usage() {
    cat <<'END'
Installs what it needs into .venv on first use.

./cluster.sh demo                    open a demo course, for the browser and in this terminal; without a terminal, play a tour
./cluster.sh demo assessment         add peer review, ratings of teammates, number grades, an admission and a resit to it
./cluster.sh new                     open your own course, or create it
./cluster.sh chat [USER]             open the chat; USER is a user of the demo course
./cluster.sh sync FOLDER             make the course match a folder; with --export, write the course into one
./cluster.sh telegram                run the Telegram bot, with the token in TELEGRAM_BOT_TOKEN
./cluster.sh runner [PACKAGE...]     test students' programs on this machine, with these Python packages too
./cluster.sh test [PYTEST ARGUMENTS] run the quick tests; with -m slow, the slow ones

sudo ./cluster.sh install HOST       on a Debian or Ubuntu server, install a course at https://HOST/;
                                     --backup-to PLACE names another machine or a bucket for its backups
sudo ./cluster.sh upgrade            upgrade that server to this copy of Homeroom
./cluster.sh upgrade FOLDER          upgrade the servers of lmsctl prepare
On that server, the commands act on the installed course, and need sudo.

./cluster.sh up [--nodes N]          start the tutor, N nodes (3), and the web chat if it has run before
./cluster.sh down                    stop them; the data is kept
./cluster.sh status                  show the state of each node
./cluster.sh watch [--text]          show live how the nodes agree, in the browser or as text
./cluster.sh watch --at 10:42        show what happened to the nodes at that time
./cluster.sh logs [NODE|tutor|web]   show the logs
./cluster.sh kill NODE|leader        kill a node with SIGKILL; also tutor, web or runner
./cluster.sh restart NODE|tutor|web  start it again
./cluster.sh add [NODE]              add a node to the running cluster
./cluster.sh remove NODE             remove a node permanently
./cluster.sh roll                    restart all nodes, one after the other

./cluster.sh load [--clients N] [--seconds S]   simulate students and instructors
./cluster.sh chaos [--minutes M] [--seed S]     test a cluster under random failures
./cluster.sh classday                           simulate two weeks of a course, with one node killed every day
./cluster.sh generate                           after a change of the code, update all generated files

For backups and more, run ./cluster.sh lmsctl --help. docs/operators.md has the details.
END
}

# Homeroom needs Python 3.$MINOR or newer. The versions in constraints.txt are those for 3.$MINOR.
MINOR=15
NEEDS_PYTHON="Homeroom needs Python 3.$MINOR or newer, and none is on the PATH. See docs/demo.md#python."
SERVER_PYTHON=
VENV=.venv
INSTALL_LOG=$VENV/install.log
NOT_PRECOMPILED='/(torch|torchgen|transformers|sympy|mpmath|networkx|pip|setuptools|mypyc?|fontTools|huggingface_hub|tests)/'

# Prints 15 for Python 3.15, and 0 for a program that is missing or does not run.
minor_version() {
    local version
    version=$("$1" --version 2>/dev/null) || true
    if [[ $version =~ ^Python\ 3\.([0-9]+) ]]; then echo "${BASH_REMATCH[1]}"; else echo 0; fi
}

# Lists the usable interpreters, first those for which the pinned versions exist.
find_pythons() {
    local candidate minor newer=
    for candidate in python3 $(compgen -c python3. | grep -E '^python3\.[0-9]+$' | sort -ru); do
        minor=$(minor_version "$candidate")
        if [ "$minor" -gt "$MINOR" ]; then
            newer="$newer $candidate"
        elif [ "$minor" = "$MINOR" ]; then
            echo "$candidate"
        fi
    done
    echo "$newer"
}

create_environment() {
    local python output clear=--clear problem=$NEEDS_PYTHON
    [ "$VENV" = .venv ] || clear= # a server's folder may have other files
    for python in ${SERVER_PYTHON:-$(find_pythons)}; do
        echo "creating the virtual environment in $VENV with $("$python" --version) …" >&2
        rm -f "$VENV"/bin/python{,3} # venv would keep these links to another interpreter
        if output=$("$python" -m venv $clear "$VENV" 2>&1); then
            return
        fi
        problem="$python cannot create a virtual environment: $output"
    done
    echo "$problem" >&2
    exit 1
}

# Prints the last part of pip's log that matches, and fails if none does.
logged() {
    grep -Eo "$1" "$INSTALL_LOG" 2>/dev/null | tail -n 1
}

# The order matters: without a network, pip also reports that it found no version.
explain_failure() {
    local found system
    system="$("$VENV/bin/python" --version || true) on $(uname -sm)"
    if found=$(logged 'No space left on device|Disk quota exceeded'); then
        echo "The disk is full ($found). Free some space and try again."
    elif found=$(logged 'CERTIFICATE_VERIFY_FAILED'); then
        echo "pip does not trust the certificate of the package index. Behind a proxy, set PIP_CERT to its certificate."
    elif found=$(logged 'Could not fetch URL .*(connection error|timed out|Max retries)|(ERROR: .*|exceptions\..*)(Connection|timed out)'); then
        echo "pip cannot reach the package index. Check the network and your proxy settings."
    elif found=$(logged 'No matching distribution found for [^ ;]+|The user requested \(constraint\) [^ ;]+'); then
        echo "pip found no usable ${found##* } for $system."
        echo "Homeroom's packages exist for Python 3.$MINOR. To change to it, install it and remove $VENV."
    elif found=$(logged 'Failed building wheel for [^ ]+'); then
        echo "${found##* } has no ready-made package for $system, and compiling it failed."
    fi
    echo "pip's whole output is in $INSTALL_LOG."
}

# Everything else works without it. Arguments: pip's options for the versions.
install_site_generator() {
    local requirements=bot/tools/manual/requirements.txt
    .venv/bin/python -m pip install --no-compile --disable-pip-version-check --only-binary zensical "$@" -r $requirements >/dev/null 2>&1 ||
        echo "The web chat shows the manual as plain text until this succeeds: .venv/bin/pip install -r $requirements" >&2
}

# Sets `versions` to pip's options for the Python in $VENV.
choose_versions() {
    versions=(-c constraints.txt)
    if [ "$(minor_version "$VENV/bin/python")" -gt "$MINOR" ]; then
        echo "$("$VENV/bin/python" --version) is newer than the versions in constraints.txt; using the newest that pyproject.toml allows" >&2
        versions=(--prefer-binary)
    fi
}

pip_install() {
    rm -f "$INSTALL_LOG"
    # --only-binary: building these takes long, and fails without compilers for C++ and Rust.
    "$VENV/bin/python" -m pip install --disable-pip-version-check --progress-bar off --log "$INSTALL_LOG" \
        --only-binary cryptography,grpcio,hf-xet,numpy,safetensors,tokenizers "$@" \
        2> >(grep -v '^WARNING: Location' >&2)
}

fail_with_cause() {
    fail "The installation failed. $(explain_failure)"
}

# Installs the package with the given extras, if any, again only if pyproject.toml or constraints.txt has changed.
need() {
    local extras=${1:-} package=. part state minor missing=
    state=$(cat pyproject.toml constraints.txt | cksum | cut -d' ' -f1)
    for part in homeroom ${extras//,/ }; do
        [ -e ".venv/installed-$part-$state" ] || missing=1
    done
    [ -n "$missing" ] || return 0
    # An earlier release may have made it with an older Python.
    minor=$(minor_version .venv/bin/python)
    if [ ! -x .venv/bin/pip ] || ((minor > 0 && minor < MINOR)); then create_environment; fi
    choose_versions
    [ -z "$extras" ] || package=".[$extras]"
    echo "installing homeroom${package#.}; this takes a few minutes the first time …" >&2
    # --no-compile: pip would use one CPU, and most modules of torch are never imported.
    pip_install --no-compile --quiet "${versions[@]}" -e "$package" || fail_with_cause
    rm -f "$INSTALL_LOG"
    install_site_generator "${versions[@]}" &
    local generator=$!
    # The processes that read uploaded files may not write, so they cannot store what they compile.
    .venv/bin/python -m compileall -qq -j 0 -x "$NOT_PRECOMPILED" .venv/lib bot documents lms_cluster protos >/dev/null || true
    wait "$generator"
    for part in homeroom ${extras//,/ }; do
        touch ".venv/installed-$part-$state"
    done
}

run_homeroom() {
    export HOMEROOM_COMMAND=./cluster.sh # for messages
    exec .venv/bin/python -m demo "$@"
}

# --- a server ---

SERVER_FOLDER=/etc/homeroom-deploy
SERVER_CONFIG=/etc/homeroom/cluster.toml
SERVER_PROGRAMS=/opt/homeroom
SERVER_DATA=/var/lib/homeroom
SERVER_SERVICES=/etc/systemd/system/multi-user.target.wants

fail() {
    echo "$*" >&2
    exit 1
}

has_own_classroom() {
    [ -e .homeroom/cluster.toml ] || compgen -G '.homeroom/*/cluster.toml' >/dev/null
}

# Goes on in a temporary copy, so that root leaves no files in this folder, and no cache.
enter_copy() {
    umask 022
    export TMPDIR=/var/tmp # /tmp can be in memory
    scratch=$(mktemp -d)
    trap 'rm -rf "$scratch" | show_progress >&2' EXIT
    export PIP_CACHE_DIR=$scratch/cache
    INSTALL_LOG=/var/log/homeroom-install.log
    mkdir "$scratch/homeroom"
    tar -cf - --exclude={./.git,./.venv,./.homeroom,./.python,./build,'./.ci/.*',node_modules,__pycache__,'*.egg-info'} . |
        tar -xf - --no-same-owner -C "$scratch/homeroom"
    cd "$scratch/homeroom"
}

# The arguments are pip's, for Homeroom.
install_with_progress() {
    create_environment 2>&1 | show_progress >&2
    choose_versions
    echo "installing Homeroom's Python packages …" >&2
    { pip_install "${versions[@]}" "$@" | count_packages; } 2>&1 | show_progress >&2 || fail_with_cause
    rm -f "$INSTALL_LOG"
}

# From then on, only an upgrade may replace the programs.
has_started_course() {
    compgen -G "$SERVER_SERVICES/homeroom*" >/dev/null || compgen -G "$SERVER_DATA/*/classroom.db" >/dev/null
}

choose_server_python() {
    # shellcheck source=/dev/null
    for file in progress python; do source "lms_cluster/lmsctl/deploy/$file.sh"; done
    SERVER_PYTHON=$(server_python)
    if [ "$(id -u)" = 0 ] && command -v apt-get >/dev/null; then add_venv_module "$SERVER_PYTHON" 2>&1 | show_progress >&2; fi
}

# The programs go straight to their place, and the rest of the installation runs from there.
install_server() {
    local clone=$PWD help
    choose_server_python
    # A wrong argument or a used port shows now, not after minutes of downloads.
    help=$(cd "$HOMEROOM_CALLED_FROM" && PYTHONPATH=$clone "$SERVER_PYTHON" -BP -m lms_cluster.lmsctl.one_server.requirements "$@")
    if [ -n "$help" ]; then
        echo "$help"
        exit 0
    fi
    if [ ! -x $SERVER_PROGRAMS/bin/lmsctl ] || ! has_started_course; then
        (
            enter_copy
            VENV=$SERVER_PROGRAMS
            install_with_progress .
        )
    fi
    cd "$HOMEROOM_CALLED_FROM"
    exec $SERVER_PROGRAMS/bin/lmsctl install "$@"
}

upgrade_server() {
    local clone=$PWD
    choose_server_python
    enter_copy
    VENV=$scratch/installer
    install_with_progress --no-compile -e .
    "$VENV/bin/lmsctl" upgrade "$@"
    [ ! -O "$clone/.venv" ] || echo "The server does not need $clone/.venv. Deleting it frees $(du -sh "$clone/.venv" | cut -f1)."
    exit 0
}

# Runs a command on the installed course. Returns for one that has nothing to do with a course.
on_server() {
    local command=$1 programs=$SERVER_PROGRAMS/bin
    case $command in
        status | logs | up | down | restart | roll | runner | telegram | watch | chat | sync | lmsctl) shift ;;
        demo | new) fail "This server has a course: see sudo ./cluster.sh status. Use another computer for ./cluster.sh $command." ;;
        kill | add | remove) fail "./cluster.sh $command is for trials, and this server has a real course. See docs/operators/one-server.md." ;;
        *) return 0 ;;
    esac
    [ "$(id -u)" = 0 ] || fail "This acts on the installed course, so run it with sudo: sudo ./cluster.sh $command${*:+ $*}"
    cd "$HOMEROOM_CALLED_FROM"
    case $command in
        lmsctl) exec $programs/lmsctl --config $SERVER_CONFIG "$@" ;;
        watch) exec $programs/lmsctl --config $SERVER_CONFIG watch "$@" ;;
        sync) exec $programs/homeroom-bot sync --config $SERVER_CONFIG "$@" ;;
        chat) exec $programs/homeroom-bot console --config $SERVER_CONFIG --state /var/lib/homeroom-console "$@" ;;
    esac
    $programs/lmsctl server --help &>/dev/null || fail "The installed release lacks this command. First run sudo ./cluster.sh upgrade."
    exec $programs/lmsctl server "$command" "$@"
}

# Space that the files of a complete test run need.
TEST_ROOM_KB=4000000

command=${1:-help}
[ $# -gt 0 ] && shift
if [ -d $SERVER_FOLDER ]; then
    if has_own_classroom; then
        echo "This folder has a classroom of its own in .homeroom. For the installed course, move that away, or run $SERVER_PROGRAMS/bin/lmsctl server." >&2
    else
        on_server "$command" "$@"
    fi
fi
case "$command" in
    lmsctl)
        need
        config=$PWD/.homeroom/$(cat .homeroom/current 2>/dev/null || true)/cluster.toml lmsctl=$PWD/.venv/bin/lmsctl
        cd "$HOMEROOM_CALLED_FROM"
        exec "$lmsctl" --config "$config" "$@"
        ;;
    demo | new | chat | sync | runner | telegram | up | down | status | kill | restart | add | remove | roll | logs | watch) need; run_homeroom "$command" "$@" ;;
    test)
        if [ "$(uname -sm)" = "Darwin x86_64" ]; then
            echo "The tests need PyTorch, which no longer supports Macs with Intel processors. The other commands do not need it." >&2
            exit 1
        fi
        need torch,dev
        # In memory, commits do not wait for a disk. The tests only kill processes, which loses no files there.
        room=$(df -Pk /dev/shm 2>/dev/null | awk 'NR == 2 { print $4 }') || true
        [ "${room:-0}" -lt "$TEST_ROOM_KB" ] || export TMPDIR=/dev/shm
        # In the first run, all workers would compile the same modules at the same time. They report any errors.
        [ $# -gt 0 ] || [ -d tests/system/__pycache__ ] || .venv/bin/python -m pytest --collect-only >/dev/null || true
        exec .venv/bin/python -m pytest --numprocesses auto --dist loadfile --no-loadscope-reorder "$@"
        ;;
    install | upgrade)
        if [ "$command" = install ]; then install_server "$@"; fi
        if [ -d $SERVER_FOLDER ] && [[ $* =~ ^(--now)?$ ]]; then
            [ "$(id -u)" = 0 ] || fail "This upgrades the installed course, so run it with sudo: sudo ./cluster.sh upgrade $*"
            upgrade_server "$@"
        fi
        need
        lmsctl=$PWD/.venv/bin/lmsctl
        cd "$HOMEROOM_CALLED_FROM"
        exec "$lmsctl" upgrade "$@"
        ;;
    load) need; exec .venv/bin/python -m bench.load "$@" ;;
    chaos) need dev; exec .venv/bin/python -m tests.chaos "$@" ;;
    classday) need dev; exec .venv/bin/python -m tests.classday "$@" ;;
    generate)
        need dev
        # Each one needs the files of those before it.
        for module in protos bot.tools.generate_values bot.tools.generate_actions bot.tools.generate_bundle lms_cluster.generate bot.tools.generate tests.docs; do
            echo "== $module"
            .venv/bin/python -m "$module"
        done
        ;;
    help | -h | --help) usage ;;
    *) echo "cluster.sh: unknown command $command" >&2; usage >&2; exit 2 ;;
esac
