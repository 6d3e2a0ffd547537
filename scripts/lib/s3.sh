# shellcheck shell=bash
# Sourced by scripts/test and scripts/kubernetes-test: puts the S3 servers with which backups are tested on the PATH.

# shellcheck source=/dev/null
. "${BASH_SOURCE[0]%/*}/conda.sh"

# Installs Garage and SeaweedFS.
ensure_s3_servers() {
  local directory
  hash garage weed 2>/dev/null && return 0
  if directory=$(conda_environment s3-servers garage=2.2.0 seaweedfs=4.18); then
    PATH=$PATH:$directory/bin
  else
    skip_without "Garage and SeaweedFS" "the tests of backups in S3"
  fi
}
