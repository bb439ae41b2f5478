import js from "@eslint/js";

const markup = "Insert strings as text, never as HTML.";

export default [
  {ignores: ["generated", "thirdparty"]},
  js.configs.recommended,
  {
    rules: {
      "no-undef": "off", // tsc checks names against the browser's types
      "eqeqeq": ["error", "smart"],
      "prefer-const": "error",
      "no-var": "error",
      "no-eval": "error",
      "max-len": ["error", 140],
      "no-restricted-syntax": ["error",
        {selector: "Identifier[name=/^(innerHTML|outerHTML|insertAdjacentHTML)$/]", message: markup},
        {selector: "TemplateElement[value.raw=/innerHTML/i]", message: markup}],
    },
  },
];
