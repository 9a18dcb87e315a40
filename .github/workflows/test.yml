name: Test

on:
  pull_request:
  # The nightly job and the release run everything.
  workflow_call:
    inputs:
      all:
        description: Run every suite and every real-agent case
        type: boolean
        default: false

permissions:
  contents: read

concurrency:
  group: test-${{ github.ref }}
  cancel-in-progress: true

jobs:
  suite:
    name: ${{ matrix.suite }}
    strategy:
      fail-fast: false
      matrix:
        suite: >-
          ${{ fromJSON(format('["check", "test", "test:integration", "test:slow",
          "test:agents"{0}]', inputs.all && ', "test:interop", "test:macos", "test:smoke",
          "test:network"' || '')) }}
    runs-on: ubuntu-latest
    # The oldest Node that `npm test` supports. In a container, the script can install what it needs.
    container:
      image: node:20-bookworm
      # Tests kill processes, and an init process must reap them. The sandbox of Codex needs
      # namespaces, which Docker forbids by default.
      options: --init --security-opt seccomp=unconfined --security-opt apparmor=unconfined
    timeout-minutes: ${{ inputs.all && 60 || 30 }}
    steps:
      - uses: actions/checkout@11bd71901bbe5b1630ceea73d27597364c9af683 # v4.2.2
        with:
          persist-credentials: false
      # Debian's own compiler is too old for weida's crates.
      - name: Install Rust
        if: matrix.suite == 'test:interop'
        shell: bash
        run: |
          curl --proto '=https' -sSf https://sh.rustup.rs | sh -s -- -y --profile minimal
          echo "$HOME/.cargo/bin" >> "$GITHUB_PATH"
      - name: Install Go, which builds nats-server
        if: >-
          matrix.suite == 'test:integration' || matrix.suite == 'test:macos' || (matrix.suite ==
          'test:slow' && inputs.all)
        uses: actions/setup-go@d35c59abb061a4a6fb18e82ac0862c26744d6ab5 # v5.5.0
        with:
          go-version: '1.26'
          cache: false
      - run: .ci/run ${{ inputs.all && '--all' || '' }} ${{ matrix.suite }}

  # As a new contributor: only Node 20 and npm, in a folder with a space.
  systems:
    strategy:
      fail-fast: false
      matrix:
        system: [ubuntu-latest, macos-latest, windows-latest]
    runs-on: ${{ matrix.system }}
    timeout-minutes: 60
    defaults:
      run:
        shell: bash
        working-directory: my clone
    env:
      # With this variable, tests that need PostgreSQL or NATS fail without it, instead of skipping.
      CI: ''
    steps:
      - uses: actions/checkout@11bd71901bbe5b1630ceea73d27597364c9af683 # v4.2.2
        with:
          path: my clone
          persist-credentials: false
      - uses: actions/setup-node@49933ea5288caeca8642d1e84afbd3f7d6820020 # v4.4.0
        with:
          node-version: 20
      - run: npm test
      - run: npm run test:integration
        if: ${{ !cancelled() }}
      - name: Use the packed command for a day, and check the protections of Windows pipes
        if: ${{ !cancelled() && runner.os != 'Linux' }}
        run: npm run test:smoke
      - name: Install the service twice, stop it, and remove it
        if: ${{ !cancelled() && runner.os != 'Linux' }}
        run: |
          aep() { npx --yes pnpm@12.21.0 exec node apps/cli/bin/aep.js "$@"; }
          aep monitor autostart on
          aep monitor autostart on
          aep monitor stop
          # After a crash, the service would start again within 5 seconds.
          sleep 10
          if aep monitor autostart; then exit 1; fi
          aep uninstall --yes --delete-data
