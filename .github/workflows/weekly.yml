name: Weekly

on:
  schedule:
    - cron: '17 5 * * 1'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  # Agents change weekly, and some signals that aepkit reads are undocumented.
  latest-agents:
    runs-on: ubuntu-latest
    container:
      image: node:20-bookworm
      # See test.yml.
      options: --init --security-opt seccomp=unconfined --security-opt apparmor=unconfined
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@11bd71901bbe5b1630ceea73d27597364c9af683 # v4.2.2
        with:
          persist-credentials: false
      - run: .ci/run --all 'test:agents --latest'

  # The workspace pins one version, and users have any from the oldest that we allow.
  ai-sdk:
    runs-on: ubuntu-latest
    timeout-minutes: 20
    strategy:
      fail-fast: false
      matrix:
        version: [7.1.5, latest]
    steps:
      - uses: actions/checkout@11bd71901bbe5b1630ceea73d27597364c9af683 # v4.2.2
        with:
          persist-credentials: false
      - uses: actions/setup-node@49933ea5288caeca8642d1e84afbd3f7d6820020 # v4.4.0
        with:
          node-version: 24
      - run: npm run -s pnpm -- --filter @aepkit/ai-sdk add --save-dev ai@${{ matrix.version }}
      - run: npm test -- packages/ai-sdk

  # To stay quick, `npm run check` applies the typed lint rules only to the sources.
  lint-tests:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@11bd71901bbe5b1630ceea73d27597364c9af683 # v4.2.2
        with:
          persist-credentials: false
      - uses: actions/setup-node@49933ea5288caeca8642d1e84afbd3f7d6820020 # v4.4.0
        with:
          node-version: 24
      - run: npm run lint:tests
