# This file keeps pnpm from treating the folder as part of the repository's workspace.
updateNotifier: false
