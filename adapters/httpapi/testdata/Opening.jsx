// Opens a case of any procedure with react-jsonschema-form 6. It needs @rjsf/core, @rjsf/utils and
// @rjsf/validator-ajv8. The property api is your fetch, which adds the server's address and the token.
import { useEffect, useState } from "react";
import Form from "@rjsf/core";
import validator from "@rjsf/validator-ajv8";

// Without these settings, the renderer answers some questions by itself.
const noDefaults = { constAsDefaults: "never", requiredBooleanDefault: "skip", arrayMinItems: { populate: "never" } };

function Upload({ id, schema, value, onChange, registry }) {
  const upload = async (file) => {
    const headers = { "File-Name": encodeURIComponent(file.name) };
    const response = await registry.formContext.api("/attachments", { method: "POST", headers, body: file });
    return (await response.json()).id;
  };
  const choose = async (event) => onChange(await Promise.all([...event.target.files].map(upload)));
  return <p><input id={id} type="file" multiple accept={schema["x-upload"].types.join()} onChange={choose} /> Uploaded: {value.length}</p>;
}

const widgetOf = (property) => (property["x-upload"] ? Upload : property.oneOf?.length <= 5 ? "radio" : undefined);

export function Opening({ api, procedure, onOpened }) {
  const [form, setForm] = useState();
  const [input, setInput] = useState({});
  const [errors, setErrors] = useState({});
  const post = (path, body) => api(path, { method: "POST", headers: { "Content-Type": "application/json" }, body: JSON.stringify(body) });

  useEffect(() => {
    post("/cases/options", { procedure }).then(async (response) => setForm((await response.json()).options[0].form));
  }, [procedure]);
  if (!form) return null;

  async function submit({ formData }) {
    const response = await post("/cases", { procedure, input: formData });
    const answer = await response.json();
    if (response.ok) return onOpened(answer);
    const ofFields = answer.errors?.map((error) => [error.field, { __errors: [error.detail] }]);
    setErrors(ofFields ? Object.fromEntries(ofFields) : { __errors: [answer.detail] });
  }

  const uiSchema = Object.fromEntries(Object.entries(form.properties).map(([key, property]) => [key, { "ui:widget": widgetOf(property) }]));
  return (
    <Form schema={form} uiSchema={uiSchema} validator={validator} experimental_defaultFormStateBehavior={noDefaults}
      formContext={{ api }} formData={input} extraErrors={errors} onSubmit={submit}
      onChange={({ formData }) => { setInput(formData); setErrors({}); }} />
  );
}
