// Reads [{schema, inputs}], and prints for each schema and each of its inputs the keys that Ajv objects to.
const Ajv = require("ajv/dist/2020");
const addFormats = require("ajv-formats");

const ajv = addFormats(new Ajv({ strict: true, allErrors: true, keywords: ["x-upload", "x-current"] }));
const keyOf = (error) => error.params.missingProperty ?? error.params.additionalProperty ?? error.instancePath.split("/")[1];
// The error of "if" names no key. It only sums up those of "then", which are listed too.
const isOfKey = (error) => error.keyword !== "if";

const verdicts = JSON.parse(require("fs").readFileSync(0)).map(({ schema, inputs }) => {
  const validate = ajv.compile(schema);
  return (inputs ?? []).map((input) => (validate(input) ? [] : [...new Set(validate.errors.filter(isOfKey).map(keyOf))].sort()));
});
console.log(JSON.stringify(verdicts));
