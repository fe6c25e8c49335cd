import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test as base, expect } from "@playwright/test";

/** Commits rows with heddlectl. */
export function apply(rows: object[]): void {
  const folder = mkdtempSync(join(tmpdir(), "heddle-page-"));
  const file = join(folder, "rows.json");
  writeFileSync(file, JSON.stringify(rows));
  try {
    execFileSync(join(process.env.HEDDLE_COMMANDS ?? "../../.run/heddle/bin", "heddlectl"), ["apply", file], {
      maxBuffer: 1 << 26,
    });
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/** Commits with ovn-nbctl, which returns at once. */
export function nbctl(...words: string[]): void {
  execFileSync("ovn-nbctl", [`--db=tcp:127.0.0.1:${process.env.HEDDLE_NORTHBOUND_PORT ?? 6641}`, ...words]);
}

/** A test fails if its page throws, violates the content security policy, or asks another machine. */
export const test = base.extend({
  page: async ({ page }, use) => {
    const faults: string[] = [];
    page.on("pageerror", (error) => faults.push(`${error}`));
    page.on("console", (message) => /Content Security|Trusted/.test(message.text()) && faults.push(message.text()));
    page.on("request", (request) => request.url().startsWith("http://127.0.0.1:") || faults.push(request.url()));
    await use(page);
    expect(faults).toEqual([]);
  },
});
