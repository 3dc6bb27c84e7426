// Prints the schemas of openapi.json as TypeScript types, so that the type checker compares the console with the API.
import { readFileSync } from "node:fs";

function typeOf(schema) {
  if (schema.$ref) return schema.$ref.split("/").at(-1);
  if (schema.enum) return schema.enum.map((value) => JSON.stringify(value)).join(" | ");
  const alternatives = schema.oneOf ?? schema.anyOf ?? (Array.isArray(schema.type) && schema.type.map((type) => ({ ...schema, type })));
  if (alternatives) return alternatives.map(typeOf).join(" | ");
  if (schema.type === "array") return `(${typeOf(schema.items)})[]`;
  if (schema.type !== "object") return schema.type === "integer" ? "number" : schema.type;
  const present = [schema.required, schema["x-always-present"]].flat();
  const field = ([name, property]) => `${name}${present.includes(name) ? "" : "?"}: ${typeOf(property)};`;
  return `{ ${Object.entries(schema.properties ?? {}).map(field).join(" ")} }`;
}

const api = JSON.parse(readFileSync(new URL("../../../node/src/main/resources/io/tenure/api/http/openapi.json", import.meta.url), "utf8"));
const types = Object.entries(api.components.schemas).map(([name, schema]) => `  type ${name} = ${typeOf(schema)};`);
console.log(`declare namespace Api {\n${types.join("\n")}\n}`);
