# shellcheck shell=bash
# Sourced by scripts/test: the parts of the long run (docs/development/testing.md#long-runs).

. scripts/lib/parts.sh

readonly parts=(normal unit simulation upgrades backup migration matrix greedy faults security console packages system chaos operator aws kubernetes)

# classes_of NAME: prints the system tests that a part names. The part "system" runs all others, and "unit" every unit test.
classes_of() {
  case "$1" in
    upgrades) echo UpgradeIT ;;
    backup) echo BackupIT BackupFaultsIT RestoreRateIT SecondSiteIT S3StoresIT ArchiveIT ArchiveDrainIT BacklogIT ;;
    migration) echo MigrationIT LargeMigrationIT BesideApacheIT SdkInteropIT ApacheLiteTopicsIT LiteRateIT ;;
    matrix) echo ClientMatrixIT WatchQueuesIT GrpcFaultsIT GrpcTransfersIT LiteFaultsIT ;;
    greedy) echo GreedyClientIT ;;
    faults) echo ChaosIT FailoverIT RaftAdminIT DrivenConsumersFaultIT ImportFaultIT PushConsumerFailoverIT TablesFaultIT ;;
    security) echo AccessControlIT AccessRolloutIT SecuredClientsIT TlsIT TlsRolloutIT ServerNamesIT ClusterInitIT BasicAuthenticationIT ;;
    console) echo ConsoleIT ConsoleOverviewIT ConsolePagesIT ConsoleActionsIT ConsoleDialogsIT ConsoleEveryPageIT AuthProxyIT OpenApiIT MonitoringIT ExplainIT CuresIT ;;
    packages) echo PackageIT SbomIT ManualIT ReadmeIT CommandProcessIT ContainerIT ComposeIT ShadedSdkIT ApplicationIT EarlierApplicationsIT RingIT ;;
    aws) echo AwsClusterIT ;;
  esac
}

# selection_of NAME: prints the value of -Dit.test for a part. StoredFormatFixtureIT writes a fixture on request, and checks nothing.
selection_of() {
  local part
  if [ "$1" = system ]; then
    # shellcheck disable=SC2046 # names
    printf '*IT%s\n' "$(printf ',!%s' StoredFormatFixtureIT $(for part in "${parts[@]}"; do classes_of "$part"; done))"
  else
    classes_of "$1" | tr ' ' ,
  fi
}

prepare_part() {
  ensure_toolchain
  case "$1" in
    normal) return 0 ;;
    unit | simulation | operator | kubernetes) ;;
    *)
      [ -n "${has_tools:-}" ] || ensure_test_tools
      has_tools=true
      ;;
  esac
  [ -n "${has_build:-}" ] || build_all
  has_build=true
}

# Builds all modules and the archives of their classes. The stamps keep the launchers from building again.
build_all() {
  local started=$SECONDS
  echo "=== building"
  ensure_node
  remove_other_versions
  touch "$PARTS_DIR/started"
  if ! maven pre-integration-test -DskipTests >"$PARTS_DIR/build.log" 2>&1; then
    print_errors "$PARTS_DIR/build.log" >&2
    echo "error: the build has failed; its output is in $PARTS_DIR/build.log" >&2
    exit 1
  fi
  touch -r "$PARTS_DIR/started" target/built.stamp tests/simulation/target/built.stamp
  echo "=== built in $((SECONDS - started)) s"
}

run_part() {
  local faults
  case "$1" in
    normal)
      RINGMQ_REQUIRE_ENGINE=true RINGMQ_REQUIRE_PROMETHEUS=true RINGMQ_REQUIRE_BROWSER=true RINGMQ_REQUIRE_NODE=true RINGMQ_REQUIRE_CONDA=true \
        scripts/test --all ${options[@]+"${options[@]}"}
      ;;
    unit) run_built_tests -DskipITs ;;
    simulation) scripts/simulate --seconds=600 --jobs=2 ;;
    operator) scripts/random-operator --seconds=900 --jobs=2 ;;
    chaos)
      scripts/chaos --minutes 30
      faults=$(scripts/chaos --list)
      ! grep 'not here' <<<"$faults" || return "$PART_INCOMPLETE"
      ;;
    kubernetes)
      # A cluster that is still up has the images of an earlier build.
      scripts/kubernetes-test down
      scripts/kubernetes-test
      ;;
    aws) cloudformation/test/check long; run_system_tests aws ;;
    *) run_system_tests "$1" ;;
  esac
}

maven() {
  MAVEN_OPTS=$maven_jvm mvn -B -T 2 -Dringmq.lint=false "$@" ${options[@]+"${options[@]}"}
}

run_system_tests() {
  run_built_tests -Dtest=none -Dsurefire.failIfNoSpecifiedTests=false -Dit.test="$(selection_of "$1")" -Dfailsafe.failIfNoSpecifiedTests=false
}

# run_built_tests OPTION...: Maven finds the jars of other modules only by passing through their phases, in which it has nothing to build.
run_built_tests() {
  local started=$PARTS_DIR/started status=0
  touch "$started"
  remove_test_summaries
  maven verify --fail-at-end -Dringmq.long=true -Dexec.skip=true -Denforcer.skip=true -Dmdep.skip=true "$@" || status=$?
  slowest_classes "$started"
  [ "$status" -eq 0 ] || return "$status"
  require_no_skipped_tests "$started"
}

# require_no_skipped_tests FILE: checks the reports that were written after FILE.
require_no_skipped_tests() {
  local reports skipped
  mapfile -t reports < <(find . -path '*/target/*-reports/TEST-*.xml' -newer "$1")
  if [ ${#reports[@]} -eq 0 ] || ! grep -qE '<testsuite .* tests="[1-9]' "${reports[@]}"; then
    echo "No test has run."
    return "$PART_INCOMPLETE"
  fi
  skipped=$(grep -lE '<testsuite .* skipped="[1-9]' "${reports[@]}") || return 0
  printf 'Tests were skipped; these reports give the reasons:\n%s\n' "$skipped"
  return "$PART_INCOMPLETE"
}
