// A program with only the types that were generated from the server's description. Argument: the URL.
import createClient from "openapi-fetch";
import type { components, paths } from "./heddle.js";

type Row = components["schemas"]["AnyRow"];

const api = createClient<paths>({ baseUrl: process.argv[2] });
const SWITCH = "type.googleapis.com/heddle.v1.LogicalSwitch";

// @ts-expect-error: a switch has no such field
export const misspelt: Row = { "@type": SWITCH, nmae: "blue" };
// @ts-expect-error: that is a field of ports
export const misplaced: Row = { "@type": SWITCH, addresses: [] };

function checked<T>({ data, error }: { data?: T; error?: unknown }): T {
  if (data === undefined) throw new Error(JSON.stringify(error));
  return data;
}

const row: Row = { "@type": SWITCH, name: "blue", external_ids: { by: "typescript" } };
checked(await api.POST("/v1/Northbound/Commit", { body: { operations: [{ put: { row } }] } }));
const resources = [{ network: { name: "web", subnets: ["10.0.1.0/24"] } }, { port: { name: "vm1", network: "web" } }];
checked(await api.POST("/v1/Resources/ChangeResources", { body: { resources } }));

for (const kind of ["LogicalSwitch", "LogicalSwitchPort"]) {
  for (const { row } of checked(await api.POST("/v1/Northbound/List", { body: { kind } })).rows ?? []) {
    if (row?.["@type"] === SWITCH) console.log(row.name, row.external_ids?.by);
    if (row?.["@type"] === `${SWITCH}Port`) console.log(row.name, row.addresses?.[0]?.split(" ")[1]);
  }
}
