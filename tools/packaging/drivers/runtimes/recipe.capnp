using Workerd = import "/workerd/workerd.capnp";

const config :Workerd.Config = (
  services = [(name = "app", worker = .app)],
  sockets = [(name = "http", http = (), service = "app")],
);

const app :Workerd.Worker = (
  modules = [(name = "worker", esModule = embed "bundles/recipe.mjs")],
  compatibilityDate = "2026-12-01",
  compatibilityFlags = ["nodejs_compat"],
  durableObjectNamespaces = [(className = "Aep", uniqueKey = "aep")],
  durableObjectStorage = (inMemory = void),
  bindings = [(name = "AEP", durableObjectNamespace = "Aep")],
);
