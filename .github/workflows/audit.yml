name: Audit

on:
  pull_request:
    paths: ['**/pnpm-lock.yaml', packages/quic/rust/Cargo.lock, .github/workflows/audit.yml]
  # Advisories also appear for code that hasn't changed.
  schedule:
    - cron: '43 5 * * 1'
  workflow_dispatch:
  # A release has to pass this first.
  workflow_call:

permissions:
  contents: read

jobs:
  npm:
    runs-on: ubuntu-latest
    timeout-minutes: 10
    steps:
      - uses: actions/checkout@11bd71901bbe5b1630ceea73d27597364c9af683 # v4.2.2
        with:
          persist-credentials: false
      - name: Audit what users install
        run: npm run -s pnpm -- audit --prod
      - name: Audit the development tools
        run: npm run -s pnpm -- audit --dev --audit-level high
      - name: Audit the generator of the site
        run: npm run -s pnpm -- --dir tools/site/vitepress audit --audit-level high

  crates:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@11bd71901bbe5b1630ceea73d27597364c9af683 # v4.2.2
        with:
          persist-credentials: false
      - run: cargo install --locked cargo-audit
      - run: cargo audit --file packages/quic/rust/Cargo.lock
