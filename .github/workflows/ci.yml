name: CI

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "17 3 * * *"

permissions:
  contents: read

concurrency:
  group: ${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  run:
    # A change must pass fixed cases. Only the daily run has fresh seeds.
    name: ${{ github.event_name == 'schedule' && 'search' || 'run' }}
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    container:
      image: debian:12
      # The labs create namespaces and control groups.
      options: --init --privileged --cgroupns=host
    steps:
      - name: Install git and make
        run: |
          apt-get update
          apt-get install -y --no-install-recommends ca-certificates git make
          git config --system safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - uses: actions/cache@v4
        with:
          path: /root/.m2/repository
          key: maven-${{ hashFiles('pom.xml', '*/pom.xml', 'northbound/*/pom.xml') }}
      - run: .ci/run
        if: github.event_name != 'schedule'
      - run: make search MINUTES=30
        if: github.event_name == 'schedule'
      - uses: actions/upload-artifact@v4
        if: failure()
        with:
          name: logs
          include-hidden-files: true
          path: |
            .run/*.log
            .run/ci
            .run/search
            .run/tests
            .run/kubernetes-logs
            .run/storm/*/story
            it/release/findings.txt
