packages:
  - packages/*
  - apps/*
  - conformance
  - bench
  - packaging
pmOnFail: ignore
nodeVersion: 24.21.0
allowBuilds:
  node: true
  esbuild: false
  koffi: false
  cbor-extract: false
