# shellcheck shell=bash
# Sourced by scripts/test: the linter of CloudFormation's templates and the AWS CLI. The mock of AWS runs on the Python and the botocore that come with them.

. "${BASH_SOURCE[0]%/*}/conda.sh"

readonly AWS_TOOLS=(python=3.12 cfn-lint=1.47.1 awscli=2.36 botocore regex pyyaml)

# Installs the tools with micromamba from conda-forge, once per user, and exports their directory as RINGMQ_AWS_TOOLS.
ensure_aws_tools() {
  [ -z "${RINGMQ_AWS_TOOLS:-}" ] || return 0
  local directory
  if directory=$(conda_environment aws-tools "${AWS_TOOLS[@]}"); then
    export RINGMQ_AWS_TOOLS=$directory
    return 0
  fi
  skip_without "cfn-lint and AWS CLI" "the tests of cloudformation/"
}
