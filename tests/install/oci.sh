# Sourced by dockerfile.sh: builds images with buildah, and runs compose.yaml's service with runc. No registry and no
# container engine is involved. The caller sets $here, $source_tree and $scratch.
# shellcheck shell=bash disable=SC2154

recipe=$source_tree/tools/container
storage=(--root "$scratch/images" --runroot "$scratch/images-run" --storage-driver vfs)
# runc names the control group after the container.
container_name=durabilityd-test-${scratch##*.}

# In a mount namespace of its own, so that no mount outlives the command.
buildah() { TMPDIR=$scratch unshare -m buildah "${storage[@]}" "$@"; }
runc() { command runc --root "$scratch/containers" "$@"; }

# import_image ROOT NAME
import_image() {
    local container
    container=$(buildah from scratch)
    buildah add --quiet "$container" "$1" /
    buildah config --env PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin "$container"
    buildah commit --quiet --rm "$container" "$2"
}

# build_image NAME DOCKERFILE CONTEXT. The format docker has the HEALTHCHECK.
build_image() {
    buildah build --runtime runc --format docker --pull-never --network host -t "$1" -f "$2" \
        --ignorefile "$recipe/Dockerfile.dockerignore" "$3" </dev/null
}

# unpack_image NAME: into $scratch/root, with the volume filled from the image.
unpack_image() {
    buildah inspect --type image "$1" >"$scratch/image.json"
    ln -s "$(buildah mount "$(buildah from --pull-never "$1")")" "$scratch/root"
    touch "$scratch/root/.dockerenv"
    mkdir "$scratch/volumes"
    cp -a "$scratch/root/var/lib/durabilityd" "$scratch/volumes/state"
}

# The words of the image's HEALTHCHECK, one a line.
health_check_of_image() {
    /usr/bin/python3 -c 'import json, sys; print(*json.load(sys.stdin)["Docker"]["config"]["Healthcheck"]["Test"][1:], sep="\n")' \
        <"$scratch/image.json"
}

# run_container [OVERRIDES]: in the foreground, with the caller's variables. See oci_bundle.py. If $compose names Docker
# Compose, that program checks compose.yaml and expands its variables.
run_container() {
    local bundle file=$recipe/compose.yaml
    bundle=$(mktemp -dp "$scratch")
    if [ -n "${compose:-}" ]; then
        "$compose" -f "$file" config >"$bundle/compose.yaml" || return
        file=$bundle/compose.yaml
    fi
    runc spec --bundle "$bundle"
    /usr/bin/python3 "$here/oci_bundle.py" "$bundle/config.json" "$file" "$scratch/image.json" \
        "$(realpath "$scratch/root")" "$scratch/volumes" "$@" || return
    runc run --bundle "$bundle" "$container_name" </dev/null
}

# As `docker exec`.
inside() { runc exec "$container_name" "$@" </dev/null; }
signal_container() { runc kill "$container_name" "$1"; }
remove_container() { runc delete --force "$container_name"; }
