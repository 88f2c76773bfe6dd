// Helpers that the back end and the page share. cmd/motcua/docs/http.md generates the types and runs both.
import createClient from "openapi-fetch";
import type { components, paths } from "./motcua";

export function connect(token: string, actingFor?: string) {
  const headers = { Authorization: `Bearer ${token}`, "Acting-For": actingFor };
  return createClient<paths>({ baseUrl: "http://localhost:8080/api/v1", headers });
}

export async function must<T>(call: Promise<{ data?: T; error?: components["schemas"]["Problem"] }>) {
  const { data, error } = await call;
  if (data === undefined) throw new Error(`${error?.code}: ${error?.detail}`);
  return data;
}

// With If-Match, a move is refused if the case has changed since you read it. A program's move needs it.
export const asRead = (c: { id: string; etag?: string }) => ({ path: { case: c.id }, header: { "If-Match": c.etag } });
