// Signing up without a connection (offline_rules.js).
export const signupAnswer = { kind: "signup.answer", replaces: true, isForm: (dataset, on, { body }) => dataset.on === on && dataset.slot === String(body.slot) };
