name: Idemstorm
description: Test whether an endpoint with an Idempotency-Key executes at most once
branding: {icon: shield, color: red}

inputs:
  target:
    description: The target file that describes your service (idemstorm help target-file)
    default: idemstorm.yaml
  test:
    description: Run idemstorm test, with crash points and accepted findings, instead of scenarios and explore (idemstorm help guides/test). A file with record, listen or accept implies it, unless the job names scenarios, a suite or a limit
    default: "false"
  shard:
    description: Test only a part of the routes, such as 2/4. It implies test
    default: ""
  strict:
    description: Fail for a warning too, which is a wrong answer beside right data
    default: "false"
  scenarios:
    description: Names of scenarios, separated by spaces (default, every scenario that the target file has enough information for)
    default: ""
  suite:
    description: A suite of scenarios, such as quick, in place of all that the target file has enough information for
    default: ""
  p99:
    description: Fail if the p99 of a scenario's undisturbed requests is above this time, such as 250ms (idemstorm help ci)
    default: ""
  max-errors:
    description: Fail if more than this share of a scenario's undisturbed requests gets a 5xx, a 429 or no answer, such as 1%
    default: ""
  baseline:
    description: Directory with the reports of an earlier job. The summary then shows the differences
    default: ""
  explore:
    description: Also try every order of the SQL statements of two requests. Write false for a service that idemstorm does not start
    default: "true"
  code-scanning:
    description: Also send the findings to GitHub code scanning. The job needs the permission security-events, write
    default: "false"
  seal:
    description: On a runner that GitHub hosts, use sudo to allow the namespaces of the sealed network. Write false to leave the runner as it is
    default: "true"
  out:
    description: Directory of the reports, and name of the artifact with - for each /
    default: idemstorm
  version:
    description: Version of idemstorm. latest is the code of this action's own revision; write main, a tag or a commit for another
    default: latest

runs:
  using: composite
  steps:
    - name: Note the job's Go, and name the artifact
      id: job
      shell: bash
      run: |
        if root=$(go env GOROOT 2>/dev/null); then echo "go=$root/bin" >> "$GITHUB_OUTPUT"; fi
        echo "toolchain=${GOTOOLCHAIN:-}" >> "$GITHUB_OUTPUT"
        if [ "$OUT" = idemstorm ] && [ "${JOBS:-1}" -gt 1 ]; then OUT="$OUT-$JOB"; fi
        if [ "$OUT" = idemstorm ] && [ -n "${SHARD:-}" ]; then OUT="$OUT-$SHARD"; fi
        echo "artifact=$(printf %s "$OUT" | tr '/\\":<>|*?\r\n' -)" >> "$GITHUB_OUTPUT"
      env: {OUT: "${{ inputs.out }}", SHARD: "${{ inputs.shard }}", JOB: "${{ strategy.job-index }}", JOBS: "${{ strategy.job-total }}"}
    - uses: actions/setup-go@v7
      with: {go-version: "1.27", cache: "false"}
    - name: Name the build
      id: build
      shell: bash
      run: |
        # A branch moves, so the key is a digest of the files. hashFiles sees only those of the job's own repository.
        cd "$GITHUB_ACTION_PATH"
        digest=$(find go.mod go.sum cmd docs harness migrations reports scenarios target -type f -exec shasum -a 256 {} + |
          LC_ALL=C sort | shasum -a 256 | cut -c1-16)
        revision=$(printf %s "${PWD##*/}" | tr -c 'A-Za-z0-9._-' -)+$digest
        echo "revision=$revision" >> "$GITHUB_OUTPUT"
        echo "key=idemstorm-$RUNNER_OS-$RUNNER_ARCH-$revision" >> "$GITHUB_OUTPUT"
        echo "bin=$RUNNER_TEMP/idemstorm-bin" >> "$GITHUB_OUTPUT"
    - name: Look for the build of an earlier job
      id: cache
      if: ${{ inputs.version == 'latest' }}
      uses: actions/cache/restore@v6
      with: {path: "${{ steps.build.outputs.bin }}", key: "${{ steps.build.outputs.key }}"}
    - name: Install idemstorm
      id: install
      shell: bash
      run: |
        unset GOROOT
        if [ "$VERSION" != latest ]; then
          GOBIN=$BIN go install "github.com/idemstorm/idemstorm/cmd/idemstorm@$VERSION"
        elif [ "$CACHED" != true ]; then
          CGO_ENABLED=0 GOFLAGS= GOWORK=off go build -C "$GITHUB_ACTION_PATH" -trimpath -buildvcs=false -o "$BIN/idemstorm" \
            -ldflags "-X github.com/idemstorm/idemstorm/harness/probe/run.revision=$REVISION" ./cmd/idemstorm
          echo built=true >> "$GITHUB_OUTPUT"
        fi
        echo "$BIN" >> "$GITHUB_PATH"
      env:
        VERSION: ${{ inputs.version }}
        BIN: ${{ steps.build.outputs.bin }}
        REVISION: ${{ steps.build.outputs.revision }}
        CACHED: ${{ steps.cache.outputs.cache-hit }}
    - name: Keep the build, also if the test fails
      id: keep
      if: ${{ steps.install.outputs.built == 'true' }}
      uses: actions/cache/save@v6
      with: {path: "${{ steps.build.outputs.bin }}", key: "${{ steps.build.outputs.key }}"}
    - name: Give the job its Go back
      id: restore
      if: ${{ !cancelled() }}
      shell: bash
      run: |
        if [ -n "$JOB_GO" ]; then echo "$JOB_GO" >> "$GITHUB_PATH"; fi
        echo "GOTOOLCHAIN=$JOB_TOOLCHAIN" >> "$GITHUB_ENV"
      env: {JOB_GO: "${{ steps.job.outputs.go }}", JOB_TOOLCHAIN: "${{ steps.job.outputs.toolchain }}"}
    - name: Allow the sealed network
      id: seal
      if: ${{ inputs.seal == 'true' }}
      shell: bash
      run: |
        # Ubuntu forbids the namespaces. A hosted runner ends with the job; the settings of your own runner are yours.
        setting=kernel.apparmor_restrict_unprivileged_userns
        if [ "${RUNNER_ENVIRONMENT:-}" = github-hosted ] && [ "$(sysctl -n $setting 2>/dev/null)" = 1 ]; then
          sudo -n sysctl -w $setting=0 || true # otherwise the result says that it was not sealed
        fi
    - name: Choose the command
      id: choose
      shell: bash
      run: |
        has() {
          LC_ALL=C tr -d '\000\357\273\277\376\377' < "$TARGET" | grep -E "^[\"']?($1)[\"']? *:" |
            grep -viE "^[\"']?listen[\"']? *: *false" > /dev/null
        }
        # A job that chooses nothing tests a recording, clicks or accepted findings.
        if [ -n "$SHARD" ] || { [ -z "$SCENARIOS$FOR_RUN" ] && has 'record|listen|accept'; }; then TEST=true; fi
        echo "test=$TEST" >> "$GITHUB_OUTPUT"
        if [ "$TEST" != true ] && has 'record|listen'; then echo "recorded=true" >> "$GITHUB_OUTPUT"; fi # explore needs one request
        if [ "$TEST" = true ] && [ -n "$FOR_RUN" ]; then
          echo "::error::suite, p99, max-errors and baseline apply to scenarios, but this job runs idemstorm test. Give them a job without test and shard."
          exit 2
        fi
      env:
        TARGET: ${{ inputs.target }}
        TEST: ${{ inputs.test }}
        SHARD: ${{ inputs.shard }}
        SCENARIOS: ${{ inputs.scenarios }}
        FOR_RUN: ${{ inputs.suite }}${{ inputs.p99 }}${{ inputs.max-errors }}${{ inputs.baseline }}
    - name: Test the service
      id: test
      if: ${{ steps.choose.outputs.test == 'true' }}
      shell: bash
      run: idemstorm test "$TARGET" --out "$OUT" ${SHARD:+--shard "$SHARD"} $([ "${STRICT:-}" != true ] || echo --strict)
      env: {SHARD: "${{ inputs.shard }}", STRICT: "${{ inputs.strict }}", TARGET: "${{ inputs.target }}", OUT: "${{ inputs.out }}"}
    - name: Send duplicate requests
      id: run
      if: ${{ steps.choose.outputs.test != 'true' }}
      shell: bash
      run: |
        flags=(--out "$OUT")
        for flag in "$SUITE" "$P99" "$MAX_ERRORS" "$BASELINE"; do
          if [ -n "${flag#*=}" ]; then flags+=("$flag"); fi
        done
        if [ "${STRICT:-}" = true ]; then flags+=(--strict); fi
        idemstorm run $SCENARIOS "$TARGET" "${flags[@]}"
      env:
        STRICT: ${{ inputs.strict }}
        SCENARIOS: ${{ inputs.scenarios }}
        TARGET: ${{ inputs.target }}
        OUT: ${{ inputs.out }}
        SUITE: --suite=${{ inputs.suite }}
        P99: --p99=${{ inputs.p99 }}
        MAX_ERRORS: --max-errors=${{ inputs.max-errors }}
        BASELINE: --baseline=${{ inputs.baseline }}
    - name: Try every order of the SQL statements
      id: explore
      if: ${{ !cancelled() && steps.install.outcome == 'success' && inputs.explore == 'true' && steps.choose.outputs.test != 'true' && steps.choose.outputs.recorded != 'true' }}
      shell: bash
      run: idemstorm explore "$TARGET" --out "$OUT/explore" $([ "${STRICT:-}" != true ] || echo --strict)
      env: {STRICT: "${{ inputs.strict }}", TARGET: "${{ inputs.target }}", OUT: "${{ inputs.out }}"}
    - name: Show the summary
      if: ${{ !cancelled() }}
      shell: bash
      run: if [ -f "$OUT/summary.md" ]; then cat "$OUT/summary.md" >> "$GITHUB_STEP_SUMMARY"; fi
      env: {OUT: "${{ inputs.out }}"}
    - name: Keep the alerts of each target and each job apart
      id: category
      if: ${{ !cancelled() && steps.install.outcome == 'success' && inputs.code-scanning == 'true' }}
      shell: bash
      run: |
        # An upload replaces the alerts of its category, and the one in the file wins over that of the upload.
        own=
        if [ "$TARGET" != idemstorm.yaml ]; then own="$TARGET/"; fi
        if [ "${JOBS:-1}" -gt 1 ]; then own="$own$JOB/"; elif [ -n "${SHARD:-}" ]; then own="$own$SHARD/"; fi
        own=$(printf %s "$own" | tr -c 'A-Za-z0-9./_-' -)
        find "$OUT" -name results.sarif -exec perl -pi -e "s|(\"id\": \"idemstorm/[a-z-]+/)\"|\${1}$own\"|" {} +
      env:
        OUT: ${{ inputs.out }}
        TARGET: ${{ inputs.target }}
        SHARD: ${{ inputs.shard }}
        JOB: ${{ strategy.job-index }}
        JOBS: ${{ strategy.job-total }}
    - name: Keep the reports
      if: ${{ !cancelled() }}
      uses: actions/upload-artifact@v7
      with: {name: "${{ steps.job.outputs.artifact }}", path: "${{ inputs.out }}"}
    - name: Choose the finished analyses
      id: finished
      if: ${{ !cancelled() && steps.install.outcome == 'success' && inputs.code-scanning == 'true' }}
      shell: bash
      run: |
        # An upload closes the alerts that it lacks. An explore that fails without a finding has not finished.
        folder=$(mktemp -d "$RUNNER_TEMP/idemstorm-sarif-XXXXXX")
        for part in . explore; do
          file=$OUT/$part/results.sarif
          if [ ! -f "$file" ]; then continue; fi
          if grep -q '"executionSuccessful": false' "$file" || { [ "$part $EXPLORE" = "explore failure" ] && ! grep -q '"ruleId"' "$file"; }; then
            echo "::warning::The test has no whole verdict, so its alerts in code scanning stay as they are."
            continue
          fi
          mkdir -p "$folder/$part"
          cp "$file" "$folder/$part"
          echo "folder=$folder" >> "$GITHUB_OUTPUT"
        done
      env: {OUT: "${{ inputs.out }}", EXPLORE: "${{ steps.explore.outcome }}"}
    - name: Send the findings to code scanning
      if: ${{ !cancelled() && inputs.code-scanning == 'true' && steps.finished.outputs.folder }}
      uses: github/codeql-action/upload-sarif@v4
      with: {sarif_file: "${{ steps.finished.outputs.folder }}"}
