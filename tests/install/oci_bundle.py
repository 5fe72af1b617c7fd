"""Fills in the config.json of `runc spec` for the service of a compose file, as a container engine would.

    oci_bundle.py CONFIG_JSON COMPOSE_FILE IMAGE_JSON ROOT VOLUMES [OVERRIDES]

IMAGE_JSON is the output of `buildah inspect`. VOLUMES has a folder for each named volume. OVERRIDES are further
settings of the service in YAML; its volumes are added, and `network_mode: ns:PATH` names a network namespace.
"""

import json
import os
import re
import sys
from pathlib import Path

import yaml

KNOWN_SETTINGS = {"image", "build", "restart", "stop_grace_period", "network_mode", "ipc", "environment", "volumes",
                  "tmpfs", "read_only", "cap_drop", "user", "entrypoint"}


def interpolate(text):
    """Expands ${NAME:-default} and ${NAME:+replacement}."""
    def expand(match):
        value = os.environ.get(match[1], "")
        return (value or match[3]) if match[2] == "-" else (value and match[3])

    return re.sub(r"\$\{(\w+):([-+])([^}]*)\}", expand, text)


def environment_of(service, image):
    variables = dict(entry.split("=", 1) for entry in image["Env"])
    for name, value in service["environment"].items():
        value = os.environ.get(name) if value is None else interpolate(value)
        if value is not None:
            variables[name] = value
    return [f"{name}={value}" for name, value in variables.items()]


def bind(source, target, is_read_only=False):
    options = ["rbind", "ro" if is_read_only else "rw"]
    return {"type": "bind", "source": source, "destination": target, "options": options}


def mounts_of(service, volumes):
    mounts = [{"type": "tmpfs", "source": "tmpfs", "destination": path} for path in service.get("tmpfs", [])]
    if service.get("ipc") == "host":
        mounts.append(bind("/dev/shm", "/dev/shm"))
    for volume in service["volumes"]:
        source = interpolate(volume["source"])
        if volume["type"] == "volume":
            source = f"{volumes}/{source}"
        mounts.append(bind(source, interpolate(volume["target"]), volume.get("read_only", False)))
    return mounts


def namespaces_of(service):
    namespaces = [{"type": kind} for kind in ("pid", "uts", "mount")]
    if service.get("ipc") != "host":
        namespaces.append({"type": "ipc"})
    if service["network_mode"] != "host":
        namespaces.append({"type": "network", "path": service["network_mode"].removeprefix("ns:")})
    return namespaces


def main(config_file, compose_file, image_file, root, volumes, overrides=""):
    service = yaml.safe_load(Path(compose_file).read_text())["services"]["durabilityd"]
    for name, value in (yaml.safe_load(overrides) or {}).items():
        service[name] = service[name] + value if name == "volumes" else value
    if unknown := service.keys() - KNOWN_SETTINGS:
        sys.exit(f"this test does not know: {', '.join(unknown)}")
    image = json.loads(Path(image_file).read_text())["Docker"]["config"]

    spec = json.loads(Path(config_file).read_text())
    uid, gid = service.get("user", image["User"]).split(":")
    spec["root"] = {"path": root, "readonly": service.get("read_only", False)}
    spec["process"].update(terminal=False, user={"uid": int(uid), "gid": int(gid)}, cwd=image["WorkingDir"] or "/",
                           args=service.get("entrypoint", image["Entrypoint"]), env=environment_of(service, image),
                           rlimits=[])
    if service.get("cap_drop") == ["ALL"]:
        spec["process"]["capabilities"] = {}
    spec["mounts"] += mounts_of(service, volumes)
    spec["linux"]["namespaces"] = namespaces_of(service)
    Path(config_file).write_text(json.dumps(spec))


if __name__ == "__main__":
    main(*sys.argv[1:])
