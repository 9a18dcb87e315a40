name: Test

on:
  pull_request:
  # The release runs these tests first.
  workflow_call:

permissions:
  contents: read

concurrency:
  group: test-${{ github.ref }}
  cancel-in-progress: true

jobs:
  test:
    runs-on: ubuntu-latest
    # The oldest Node that `npm test` supports. In a container, the script can install what it needs.
    container:
      image: node:20-bookworm
      # Tests kill processes, and an init process must reap them. The sandbox of Codex needs
      # namespaces, which Docker forbids by default.
      options: --init --security-opt seccomp=unconfined --security-opt apparmor=unconfined
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - run: .ci/run
