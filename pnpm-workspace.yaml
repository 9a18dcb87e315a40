packages:
  - packages/*
  - packages/monitor/*
  - apps/*
  - tools/*
  - conformance
  - docs/examples/support-chat
pmOnFail: ignore
nodeVersion: 24.21.0
updateNotifier: false
allowBuilds:
  esbuild: false
  koffi: false
permissions:
  ai:
    skills: false
