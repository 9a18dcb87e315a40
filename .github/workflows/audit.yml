name: Audit

on:
  pull_request:
    paths: [pnpm-lock.yaml, 'packages/quic/rust/**', .github/workflows/audit.yml]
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
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - name: Audit what users install
        run: npm run -s pnpm -- audit --prod
      - name: Audit the development tools
        run: npm run -s pnpm -- audit --dev --audit-level high

  crates:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      # Debian decides the versions of the crates, so only a build produces the lock file.
      - name: Build the QUIC module as a release does
        run: docker run --rm -v "$PWD:/src" -w /src node:24-bookworm npm run build:quic
      - run: cargo install --locked cargo-audit
      - run: cargo audit --file packages/quic/wasm/Cargo.lock
