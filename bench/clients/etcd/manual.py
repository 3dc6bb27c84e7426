"""Types the commands of docs/moving.md into a shell."""
import json
import os
import re
import shlex
from base64 import b64decode
from typing import Any

from cluster import KV, ROOT, SERVER, Program, run


def block_with(words: str, page: str = "moving.md") -> str:
    blocks: list[str] = re.findall(r"```\w+\n(.*?)```", (ROOT / "docs" / page).read_text(), re.DOTALL)
    (found,) = [block for block in blocks if words in block]
    return found


def open_shell(**variables: str) -> Program:
    # Its end must not leave a mirror running.
    command = ["unshare", "--pid", "--kill-child", "bash", "-eo", "pipefail"]
    shell = Program("shell", command, env=os.environ | variables)
    shell.send(f'kv() {{ {shlex.join(KV)} "$@"; }}; tenure() {{ {shlex.join(SERVER)} "$@"; }}')
    return shell


def type_in(commands: str, **variables: str) -> list[str]:
    """Returns the lines that they print."""
    shell = open_shell(**variables)
    shell.send("echo typed\n" + commands)
    shell.finish()
    return "\n".join(shell.lines()).rpartition("typed\n")[2].splitlines()


def etcdctl(endpoints: list[str], *arguments: str) -> Any:
    return json.loads(run("etcdctl", "--endpoints", ",".join(endpoints), "--write-out=json", *arguments))


def keys(endpoints: list[str], prefix: str) -> dict[str, Any]:
    found = etcdctl(endpoints, "get", "--prefix", prefix).get("kvs", [])
    return {b64decode(each["key"]).decode(): each for each in found}
