name: Release

on:
  push:
    tags: ['v*', 'kit-v*']

permissions:
  contents: read

jobs:
  test:
    uses: ./.github/workflows/test.yml

  audit:
    uses: ./.github/workflows/audit.yml

  publish:
    needs: [test, audit]
    runs-on: ubuntu-latest
    # The QUIC module is built from Debian's packages, as in the tests.
    container: node:24-bookworm
    timeout-minutes: 30
    permissions:
      contents: read
      # Signs the provenance of the packages.
      id-token: write
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      # In a container, the clone belongs to another user.
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: npm run build:quic
      - name: Publish with changesets
        run: |
          npm config set //registry.npmjs.org/:_authToken "$NPM_TOKEN"
          npm run release
        env:
          NPM_TOKEN: ${{ secrets.NPM_TOKEN }}
