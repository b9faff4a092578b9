// @ts-check
// A FHIR server made of @medplum/fhir-router. It serves the patients in the JSON file that is its argument, and prints its port.
const { readFileSync } = require("node:fs");
const { createServer } = require("node:http");
const { getStatus, indexSearchParameterBundle, indexStructureDefinitionBundle } = require("@medplum/core");
const { readJson } = require("@medplum/definitions");
const { FhirRouter, MemoryRepository, makeSimpleRequest } = require("@medplum/fhir-router");

indexStructureDefinitionBundle(readJson("fhir/r4/profiles-types.json"));
indexStructureDefinitionBundle(readJson("fhir/r4/profiles-resources.json"));
indexSearchParameterBundle(readJson("fhir/r4/search-parameters.json"));

const router = new FhirRouter(), repository = new MemoryRepository();
const server = createServer(async (request, response) => {
  const [outcome, resource] = await router.handleRequest(makeSimpleRequest("GET", request.url ?? ""), repository);
  response.writeHead(getStatus(outcome), { "Content-Type": "application/fhir+json" });
  response.end(JSON.stringify(resource ?? outcome));
});

/** @type {import("@medplum/fhirtypes").Patient[]} */
const patients = JSON.parse(readFileSync(process.argv[2], "utf8"));
Promise.all(patients.map(patient => repository.createResource(patient))).then(() => {
  server.listen(0, "127.0.0.1", () => console.log(String(/** @type {import("node:net").AddressInfo} */ (server.address()).port)));
});
