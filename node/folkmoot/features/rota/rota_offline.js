// Reading the rota without a connection (offline_rules.js).
export const rotaPage = { page: "rota" };
