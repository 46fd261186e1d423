// Bundles src/ into dist/, or into the folder given. dist/ is committed, so that building PhantomDB needs no Node.
import { createHash } from "node:crypto";
import { readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { basename } from "node:path";
import { gzipSync } from "node:zlib";
import { build } from "esbuild";

const budgetBytes = 300_000;
const dist = process.argv[2] ?? "dist";
rmSync(`${dist}/assets`, { recursive: true, force: true });

const { metafile } = await build({
  entryPoints: ["src/main.tsx", "src/styles/console.css", "src/icon.svg"],
  outdir: `${dist}/assets`,
  entryNames: "[name].[hash]",
  chunkNames: "[name].[hash]",
  loader: { ".svg": "copy" },
  bundle: true,
  splitting: true,
  minify: true,
  metafile: true,
  format: "esm",
  target: "es2022",
  legalComments: "none",
});

const packages = new Set(
  Object.keys(metafile.inputs).flatMap((path) => path.match(/(?<=node_modules\/)(@[^/]+\/)?[^/]+/)?.[0] ?? []),
);
const licences = [...packages]
  .sort()
  .map((name) => {
    const file = readdirSync(`node_modules/${name}`).find((each) => /^licen[sc]e/i.test(each));
    return `==== ${name} ====\n\n${readFileSync(`node_modules/${name}/${file}`, "utf8")}`;
  })
  .join("\n");
writeFileSync(`${dist}/assets/licences.${createHash("sha256").update(licences).digest("hex").slice(0, 8)}.txt`, licences);

const assets = readdirSync(`${dist}/assets`);
const imports = Object.values(metafile.outputs).find((output) => output.entryPoint === "src/main.tsx")?.imports ?? [];
const preloads = imports
  .filter(({ kind }) => kind === "import-statement")
  .map(({ path }) => `<link rel="modulepreload" href="assets/${basename(path)}">`);
const page = readFileSync("src/index.html", "utf8")
  .replace(/\{asset (\w+)\}/g, (_, name) => `assets/${assets.find((file) => file.startsWith(`${name}.`))}`)
  .replace("{preloads}", preloads.join("\n"));
writeFileSync(`${dist}/index.html`, page);

const bytes = assets.reduce(
  (sum, file) => sum + gzipSync(readFileSync(`${dist}/assets/${file}`), { level: 9 }).length,
  page.length,
);
console.log(`${assets.length + 1} files, ${bytes} bytes gzipped, of ${budgetBytes} allowed`);
if (bytes > budgetBytes) process.exit(1);
