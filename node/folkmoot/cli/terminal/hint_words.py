"""The words that people type for a command that has another name or place. `hints.py` looks them up."""

from typing import Final

SUBJECTS: Final = {
    "council": "repo org organization organisation group commune community project",
    "ballot": "vote poll election referendum",
    "proposal": "propose pr issue draft",
    "talk": "discussion thread topic conversation",
    "key passphrase": "passphrase password",
    "member": "user people person",
    "mandate": "delegate delegation representative",
    "key": "auth identity id profile",
    "node": "daemon server system",
    "node peers": "peer remote network",
    "node port": "port",
    "council tellers": "teller",
    "charter": "rule bylaw constitution",
    "invite": "invitation ticket",
    "admit": "request",
    "device": "phone",
    "committee": "team",
    "certificate": "cert proof",
    "endorse": "endorsement",
    "hall": "web ui browser dashboard",
    "gate": "gateway tunnel",
    "meeting": "calendar",
    "money": "expense debt",
    "till": "fund treasury cash",
    "rota": "shift chore roster",
    "comment": "message objection",
    "ideas": "idea",
    "hours": "hour",
    "config": "setting configure preference",
    "plugin": "plug-in extension",
    "bot": "token",
    "ssh-key": "ssh ssh-agent",
}
"""A command, or another key of `HINTS` -> other names for its subject. The plural of each is understood too."""

_CREATE: Final = "create new add"
_LIST: Final = "list ls"
_SHOW: Final = "show view get info inspect describe status"
_EDIT: Final = "edit update change modify set"
_DELETE: Final = "delete remove rm"
_CANCEL: Final = "cancel withdraw revoke retract undo"
_AGREE: Final = "agree approve accept assent sign"

COMMON_VERBS: Final = frozenset(f"{_CREATE} {_LIST} {_SHOW} {_EDIT} {_DELETE} {_CANCEL} import export help".split())
"""The verbs that people expect after any command."""

OTHER_WORDS: Final = frozenset(
    {"commit", "merge", "reset", "tag", "use", "move", "copy", "keep", "rest", "prune", "clean"}
)
"""Commands of other programs that are no misspelling of ours, and mean something else in our help texts."""

SYNONYMS: Final = {
    "make hold raise setup establish": "create",
    "display print see": "show",
    "alter revise adjust": "edit",
    "drop discard destroy del": "delete",
    "launch begin": "start",
    "halt terminate": "stop",
    "consent upvote": "agree",
    "find lookup query": "search",
    "post send respond": "reply",
    "healthcheck": "health",
    "unvote": "retract-vote",
}
"""Words -> the usual word that is tried in their place, if they lead to no hint themselves."""

OPTIONS: Final = {
    "-y --assume-yes --confirm": "--yes",
    "-m --message -b --body -d --description --comment --content": "--text --reason --why --purpose --letter",
    "-F --body-file": "--file",
    "-o --output --format": "--json",
    "-a --state --closed": "--all",
    "-v --verbose --long": "--details",
    "--tail --limit": "--lines",
    "-f --overwrite": "--force",
    "-R --repo --org --group": "--council",
    "--due --closes --expires --duration": "--deadline --in --days --until",
}
"""Options of other programs -> ours with that meaning, of which a hint names those that the command has."""

_OBJECT: Final = "object disagree oppose veto"
_RESTART: Final = "To restart the node: moot node stop && moot node start"
_SYNC: Final = "A running node exchanges data by itself. To see its connections: moot node peers"
_SETTINGS: Final = "The node's settings are in the file settings.toml: see docs/reference/files.md. For a council's rules: moot council charter"
_API: Final = "Programs use the node's HTTP API: see docs/reference/api.md. Most commands also take --json."
_CHOOSE: Final = "To choose a council, add -c COUNCIL to a command, or set the variable MOOT_COUNCIL."
_RUNNING: Final = {
    "start up": "node start",
    "stop down shutdown kill": "node stop",
    "restart reload": _RESTART,
    "status ps is-active": "node status",
    "logs journal tail": "node logs",
    "enable autostart": "service install",
    "disable": "service remove",
}
_STRIKE: Final = f"cancel withdraw {_DELETE}"

HINTS: Final[dict[str, dict[str, str]]] = {
    "": {
        **_RUNNING,
        "init setup": "council found",
        "clone": "join",
        "log history": "council epochs, node logs, show",
        _OBJECT: "comment",
        "block": "comment, node peers away, gate block",
        "elect": "ballot open --elect, mandate elect",
        "whoami me": "key show",
        "keygen register signup": "key new",
        "login signin": "key unlock",
        "logout signout": "key lock",
        "vote": "ballot cast",
        _AGREE: "assent",
        _LIST: "council list, ballot list, show",
        "view get cat inspect describe": "show",
        "info": "council show, node status",
        "edit": "amend",
        "diff": "show --diff",
        "reply discuss": "comment",
        "kick expel": "remove",
        "delete rm": "erase, remove",
        "away": "absent, rota away",
        "browse": "hall",
        "serve": "node run",
        "events activity feed": "watch",
        "fsck audit": "verify",
        "validate": "verify, certificate verify",
        "support": "assent, ballot support",
        "check diagnose debug": "doctor, verify",
        "tally": "ballot show, count",
        "dump": "export",
        "version": "--version",
        "inbox todo pending notifications": "To see what is waiting for you, type: moot",
        "search grep": "To find an item by a part of its title: moot show WORDS",
        "pull push fetch sync": _SYNC,
        "switch checkout use context": _CHOOSE,
        "docs documentation manual guide": "The manual begins at docs/index.md.",
        "upgrade update": "To upgrade Folkmoot, see docs/guides/upgrade.md.",
    },
    "account": {".": "key, year", _CREATE: "key new"},
    "api": {"*": _API},
    "config": {"*": _SETTINGS},
    "plugin": {"*": "For plug-ins, see docs/guides/plugins.md. To list the installed ones: moot node status"},
    "bot": {f". {_CREATE}": "device program", _LIST: "device list", f"{_DELETE} revoke": "device revoke"},
    "ssh-key": {". add": "device agent", _LIST: "device list", f"{_DELETE} revoke": "device revoke"},
    "proposal": {
        ".": "show, propose",
        f"{_CREATE} open submit": "propose",
        f"{_LIST} {_SHOW} log history": "show",
        f"{_EDIT} amend": "amend",
        "rename": "amend --title",
        "diff": "show --diff",
        f"comment reply {_OBJECT} block reject": "comment",
        "review": "comment, assent",
        _AGREE: "assent",
        "adopt merge": "motion adopt",
        "vote": "assent, ballot open --proposal",
        f"{_CANCEL} close": "amend --withdraw",
        _DELETE: "amend --withdraw, erase",
    },
    "talk": {f". {_CREATE} start open": "propose --talk", f"{_LIST} {_SHOW}": "show", "comment reply": "comment"},
    "key passphrase": {_EDIT: "key passphrase"},
    "decision": {f". {_LIST}": "council epochs", _SHOW: "show, minutes"},
    "own vote": {
        f"{_EDIT} {_CANCEL} {_DELETE}": "To change your own vote: moot ballot cast BALLOT CHOICE. To cancel the vote for everyone: moot ballot withdraw BALLOT"
    },
    "member": {
        f". {_LIST} {_SHOW}": "council roll",
        f"{_CREATE} invite": "invite",
        "admit approve accept": "admit",
        f"{_DELETE} kick expel ban": "remove",
    },
    "charter": {".": "council charter, motion charter", f"{_LIST} {_SHOW}": "council charter", _EDIT: "motion charter"},
    "council": {
        **{name: name for name in ("invite", "admit", "leave", "export", "verify", "watch", "backup", "minutes")},
        "join clone": "join",
        "start": "council found",
        f"{_EDIT} config settings": "motion charter",
        "rename": "motion charter --name",
        "unarchive unhide": "council put-away --back",
        "quit exit": "leave",
        "kick": "remove",
        "browse": "hall",
        "switch use select checkout set-default": _CHOOSE,
        "pull push fetch sync": _SYNC,
    },
    "council tellers": {f"add {_EDIT} {_DELETE}": "motion tellers"},
    "key": {
        "login": "key unlock",
        "logout": "key lock",
        "status whoami fingerprint": "key show",
        "add": "key new, key import, device agent",
        "load": "key unlock, key import",
        "backup": "key export",
        "rotate replace": "motion rekey",
    },
    "node": {
        **_RUNNING,
        "install": "service install",
        "doctor": "doctor",
        _LIST: "node peers",
        "id top stats": "node status",
        "version": "--version",
        "ping": "node health",
        "pull push fetch sync": _SYNC,
    },
    "service": {**_RUNNING, "log": "node logs"},
    "ballot": {
        "close end finish stop": "A vote ends by itself. To see when: moot ballot list",
        "answer submit yes no abstain": "ballot cast",
        "remind": "remind",
        "add": "ballot open",
        "tally count": "ballot show, count",
        "comment": "comment",
        "verify": "certificate verify, trace",
        _DELETE: "ballot withdraw",
    },
    "motion": {
        f"{_AGREE} vote second support": "assent",
        "cancel retract": "To withdraw your own agreement to a motion: moot motion withdraw MOTION",
        "comment": "comment",
        f"{_CREATE} open": "Each kind of motion has its own command. To list them: moot motion --help",
    },
    "mandate": {
        f"{_CREATE} set assign grant": "mandate give, mandate elect",
        f"{_DELETE} cancel": "mandate recall",
        "vote": "ballot cast, mandate instruct",
    },
    "seat": {
        "add": "federation invite, seat grant",
        "unsuspend": "seat suspend --end",
        **{name: f"federation {name}" for name in ("invite", "join", "leave")},
    },
    "federation": {
        "add": "federation invite, seat grant",
        **{name: f"seat {name}" for name in ("grant", "suspend", "remove")},
    },
    "endorse": {"approve accept reject deny": "endorse answer"},
    "review": {_CREATE: "review ask"},
    "matter": {"add": "matter hand-up", f"{_DELETE} revoke": "matter take-back"},
    "committee": {
        "add": "committee form, committee change --add",
        "remove rm": "committee dissolve, committee change --without",
    },
    "invite": {"accept use": "join", "add send link": "invite"},
    "device": {_SHOW: "device list", "create new pair link register": "device add, device enrol"},
    "certificate": {f"{_SHOW} create": "certificate get"},
    "gate": {"create new init install setup": "service gate"},
    "app": {
        _SHOW: "show, app list",
        "create new init": "app example",
        "run test": "app try",
        "install publish": "propose --attach",
    },
    "hours": {
        f"{_CREATE} record": "hours gave, hours got",
        "log": "hours gave, hours list",
        _STRIKE: "hours no, hours undo",
    },
    "money": {
        f"{_CREATE} record pay": "money paid, money gave",
        "split": "money paid",
        _STRIKE: "money no, money undo",
    },
    "till": {f"{_CREATE} record": "till put, till bought", "buy spend": "till bought"},
    "year": {"import load": "year bank, year due"},
    "meeting": {
        f"{_EDIT} move reschedule": "meeting call --instead",
        "add": "meeting call, meeting point",
        "attend join accept decline": "meeting answer",
        "stop": "meeting end",
        "minutes": "minutes, meeting note",
        _DELETE: "meeting off",
    },
    "order": {"add join": "order say", "place": "order say, order sent", _DELETE: "order back"},
    "rota": {f"add {_EDIT} {_DELETE}": "rota task", "create new generate": "rota propose", "claim": "rota take"},
    "ideas": {"create new": "ideas ask, ideas add", "vote like": "ideas mark", "reopen": "ideas end --back"},
    "survey": {"vote answer": "ballot cast", "start": "survey ask, survey open", "reopen": "survey end --back"},
    "comment": {f"{_CREATE} reply": "comment", f"{_LIST} {_SHOW}": "show", _DELETE: "erase", "hide": "hide"},
    "amend": {_CREATE: "amend", f"{_LIST} {_SHOW}": "show"},
    "summary": {_CREATE: "summary", _SHOW: "show"},
    "assent": {_LIST: "motion list, show", f"{_CANCEL} {_DELETE}": "assent --withdraw"},
    "admit": {f"{_LIST} {_SHOW} approve accept": "admit", "all": "admit --all"},
    "join": {f"{_LIST} status": "council list"},
    "absent": {f"{_CANCEL} back end": "absent --back", _LIST: "council roll"},
    "hide": {_CANCEL: "hide --show"},
    "deed": {f"{_CREATE} {_LIST} {_SHOW}": "deed"},
    "minutes": {f"create new export {_SHOW}": "minutes"},
    "backup": {"create new save export": "backup", "restore import load": "restore"},
    "hall": {"open start browse view show": "hall"},
    "demo": {"start run": "demo"},
    "doctor": {"run check": "doctor"},
}
"""A subject (empty for `moot` itself) -> words that follow it -> the commands that they mean, or a sentence.

`.` stands for no word, and `*` for any. A hint runs nothing, so it may name several commands or need other arguments.
"""
