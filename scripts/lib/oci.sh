# shellcheck shell=bash
# Sourced by scripts/image and scripts/kubernetes-test: writes an image of one layer as an archive in the OCI image layout. The archive
# also has the manifest.json that 'docker load' reads up to release 24.

# check_oci_archive FILE NAME:TAG
check_oci_archive() {
  if ! [[ "$2" =~ ^([a-z0-9.-]+(:[0-9]+)?/)?[a-z0-9][a-z0-9._/-]*:[A-Za-z0-9_][A-Za-z0-9._-]*$ ]]; then
    echo "error: '$2' is not NAME:TAG with a name in lower case, such as registry.example.com/ringmq:1" >&2
    return 2
  fi
  if [ -d "$1" ] || [ ! -d "$(dirname "$1")" ]; then
    echo "error: cannot write $1; name a file in a directory that exists" >&2
    return 2
  fi
}

# write_oci_archive FILE NAME:TAG LAYER CONFIG: LAYER is a tar file, which is moved into the archive. CONFIG is the JSON object with the
# defaults of a container.
write_oci_archive() {
  local file=$1 name=$2 layout=$3.oci architecture layer config manifest
  architecture=$(uname -m | sed 's/x86_64/amd64/; s/aarch64/arm64/')
  mkdir -p "$layout/blobs/sha256"
  layer=$(add_oci_blob "$layout" "$3")
  echo '{"architecture": "'"$architecture"'", "os": "linux", "config": '"$4"',
    "rootfs": {"type": "layers", "diff_ids": ["sha256:'"$layer"'"]}}' >"$layout/config"
  config=$(add_oci_blob "$layout" "$layout/config")
  echo '{"schemaVersion": 2, "mediaType": "application/vnd.oci.image.manifest.v1+json",
    "config": {'"$(oci_descriptor "$layout" config.v1+json "$config")"'},
    "layers": [{'"$(oci_descriptor "$layout" layer.v1.tar "$layer")"'}]}' >"$layout/manifest"
  manifest=$(add_oci_blob "$layout" "$layout/manifest")
  echo '{"schemaVersion": 2, "manifests": [{'"$(oci_descriptor "$layout" manifest.v1+json "$manifest")"',
    "annotations": {"io.containerd.image.name": "'"$(full_image_name "$name")"'", "org.opencontainers.image.ref.name": "'"${name##*:}"'"}}]}' >"$layout/index.json"
  echo '[{"Config": "blobs/sha256/'"$config"'", "RepoTags": ["'"$name"'"], "Layers": ["blobs/sha256/'"$layer"'"]}]' >"$layout/manifest.json"
  echo '{"imageLayoutVersion": "1.0.0"}' >"$layout/oci-layout"
  tar -C "$layout" --sort=name --owner=0 --group=0 -cf "$file.part" oci-layout index.json manifest.json blobs
  mv "$file.part" "$file"
  rm -r "$layout"
}

# add_oci_blob LAYOUT FILE: moves a file into the layout, and prints its digest.
add_oci_blob() {
  local digest
  digest=$(sha256sum <"$2" | cut -d ' ' -f 1)
  mv "$2" "$1/blobs/sha256/$digest" && echo "$digest"
}

# oci_descriptor LAYOUT TYPE DIGEST
oci_descriptor() {
  echo '"mediaType": "application/vnd.oci.image.'"$2"'", "digest": "sha256:'"$3"'", "size": '"$(wc -c <"$1/blobs/sha256/$3")"
}

# Prints the name under which containerd looks for an image.
full_image_name() {
  if [[ "$1" != */* ]]; then
    echo "docker.io/library/$1"
  elif [[ "${1%%/*}" == *[.:]* || "$1" == localhost/* ]]; then
    echo "$1"
  else
    echo "docker.io/$1"
  fi
}
