import { useEffect, useState } from "preact/hooks";
import { Icon } from "../icons";
import { Empty, Heading } from "../parts";
import { href } from "../route";

/** Packages have the manual as a site. A build from the sources has it only after `make site`. */
export function ManualLink() {
  const [missing, setMissing] = useState(false);
  useEffect(() => {
    fetch("manual/").then(
      (response) => setMissing(response.status === 404),
      () => undefined,
    );
  }, []);
  return (
    <a href={missing ? href("manual") : "manual/"} title="Manual" target={missing ? "" : "_blank"} rel="noreferrer">
      <Icon name="row" />
      <span>Manual</span>
    </a>
  );
}

export function NoManual() {
  return (
    <>
      <Heading title="Manual" />
      <Empty icon="row" title="This build has the manual only as Markdown, in the directory docs.">
        Run <code>make site</code> and reload this page, or install a package.
      </Empty>
    </>
  );
}
