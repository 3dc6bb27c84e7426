import js from "@eslint/js";
import globals from "globals";

export default [
  js.configs.recommended,
  { rules: { eqeqeq: ["error", "always", { null: "ignore" }], "no-var": "error", "prefer-const": "error" } },
  { files: ["bench/**"], languageOptions: { globals: { ...globals.node, ...globals.browser } } },
  { files: ["client/**"], languageOptions: { globals: globals.node } },
  {
    files: ["node/**"],
    languageOptions: { globals: globals.browser },
    rules: {
      "max-lines-per-function": ["error", 70],
      "no-console": "error",
      "no-eval": "error",
      "no-implied-eval": "error",
      "no-new-func": "error",
      "no-restricted-syntax": [
        "error",
        { selector: "Identifier[name=/(inner|outer|Adjacent)HTML/i]", message: "Keys and values must stay text." },
        { selector: "TemplateElement[value.raw=/innerHTML/i]", message: "Keys and values must stay text." },
      ],
    },
  },
];
