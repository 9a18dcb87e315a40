# Adds what pull requests leave out: most real-agent cases, some slow tests, the imitations of macOS
# and Windows, and the interop and network suites.
name: Nightly

on:
  schedule:
    - cron: '17 3 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  test:
    uses: ./.github/workflows/test.yml
    with:
      all: true
