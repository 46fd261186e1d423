import { useState } from "preact/hooks";
import { contains } from "../../lib/format";
import { groupBy } from "../../lib/groups";
import { type Action, useRows } from "../../lib/hooks";
import { identifier } from "../../lib/sql";
import { Badge, Card, Check, LabeledChoice, Problem, RowButton, Search } from "../../parts/basics";
import { confirm } from "../../parts/dialog";
import { List } from "../../parts/list";
import { SqlForm } from "../../parts/sql-form";
import type { Role } from "./role";

const privilegesOf: Record<string, string[]> = {
  table: ["select", "insert", "update", "delete", "truncate", "references", "trigger"],
  schema: ["usage", "create"],
  database: ["connect", "create", "temporary"],
  sequence: ["usage", "select", "update"],
  routine: ["execute"],
};

/** `kind` is a keyword of GRANT, and `object` is quoted for SQL. A privilege on a column has that column, also quoted. */
interface Grant {
  kind: string;
  object: string;
  column_name: string | null;
  privilege: string;
  is_grantable: boolean;
  /** It is the role itself, a role whose privileges it inherits, or null for PUBLIC. */
  grantee: string | null;
  is_owner: boolean;
  grantor: string;
  is_from_owner: boolean;
  /** REVOKE silently leaves the grants of other grantors. This says whether the logged-in role counts as this one's. */
  is_revocable: boolean;
}

const ofUsers = "nspname !~ '^pg_' and nspname not in ('information_schema', 'phantom')";

const objectsSql = `select 'database' as kind, quote_ident(datname) as object, null::text as column_name, datdba as owner,
    coalesce(datacl, acldefault('d', datdba)) as acl from pg_catalog.pg_database where datname = current_database()
  union all select 'schema', quote_ident(nspname), null, nspowner, coalesce(nspacl, acldefault('n', nspowner))
    from pg_namespace where ${ofUsers}
  union all select case relkind when 'S' then 'sequence' else 'table' end, format('%I.%I', nspname, relname), null, relowner,
    coalesce(relacl, case relkind when 'S' then acldefault('s', relowner) else acldefault('r', relowner) end)
    from pg_class join pg_namespace n on n.oid = relnamespace where relkind in ('r', 'p', 'v', 'm', 'S') and ${ofUsers}
  union all select 'table', format('%I.%I', nspname, relname), quote_ident(attname), relowner, attacl
    from pg_attribute join pg_class c on c.oid = attrelid join pg_namespace n on n.oid = relnamespace
    where attacl is not null and not attisdropped and ${ofUsers}
  union all select 'routine', format('%I.%I(%s)', nspname, proname, pg_get_function_identity_arguments(p.oid)), null, proowner,
    coalesce(proacl, acldefault('f', proowner)) from pg_proc p join pg_namespace n on n.oid = pronamespace where ${ofUsers}`;

/** For a superuser, pg_has_role is true of every role, so only its own grants are listed. */
const grantsSql = `select kind, object, column_name, lower(privilege_type) as privilege, is_grantable, r.rolname as grantee,
    g.grantee = owner as is_owner, pg_get_userbyid(g.grantor) as grantor, g.grantor = owner as is_from_owner,
    case when pg_has_role(owner, 'usage') then g.grantor = owner else pg_get_userbyid(g.grantor) = current_user end as is_revocable
  from (${objectsSql}) o cross join aclexplode(acl) g left join pg_roles r on r.oid = g.grantee
  where case when g.grantee in (0, $1::oid) then true else not $2 and pg_has_role($1::oid, g.grantee, 'usage') end
  order by g.grantee <> $1::oid, kind, object, column_name`;

/** These roles give privileges that no object's list has. */
const blanketSql = `select rolname as name, case rolname when 'pg_read_all_data' then 'read' else 'write' end as verb
  from pg_catalog.pg_roles where rolname in ('pg_read_all_data', 'pg_write_all_data') and not $2 and pg_has_role($1::oid, oid, 'usage')`;

function GrantForm({ role, onClose }: { role: Role; onClose(): void }) {
  const objects = useRows<{ kind: string; object: string }>(
    `select kind, object from (${objectsSql}) o where column_name is null order by 2`,
  );
  const [{ kind, target, chosen }, setGrant] = useState({ kind: "table", target: "", chosen: [] as string[] });
  const [isGrantable, setGrantable] = useState(false);
  const named = (wanted: string) => (objects.rows ?? []).filter((row) => row.kind === wanted).map(({ object }) => object);
  const inSchemas = kind === "schema" || kind === "database" ? [] : named("schema");
  const targets: [string, string][] = [
    ["", `Choose a ${kind}…`],
    ...inSchemas.map((schema): [string, string] => [`all ${kind}s in schema ${schema}`, `All ${kind}s now in ${schema}`]),
    ...named(kind).map((object): [string, string] => [`${kind} ${object}`, object]),
  ];
  const sql = `grant ${chosen.join(", ")} on ${target} to ${identifier(role.name)}${isGrantable ? " with grant option" : ""}`;
  return (
    <SqlForm
      title={`Grant privileges to ${role.name}`}
      statements={target && chosen.length > 0 ? [sql] : []}
      verb="Grant privileges"
      done="The privileges were granted."
      onClose={onClose}
    >
      <Problem error={objects.error} />
      <div class="row">
        <LabeledChoice
          label="Kind of object"
          value={kind}
          onChange={(next) => setGrant({ kind: next, target: "", chosen: [] })}
          options={Object.keys(privilegesOf).map((name) => [name, name === "table" ? "table or view" : name])}
        />
        <LabeledChoice
          label="Object"
          value={target}
          onChange={(next) => setGrant({ kind, target: next, chosen })}
          options={targets}
        />
      </div>
      <div class="options">
        {privilegesOf[kind]?.map((name) => (
          <Check
            key={name}
            label={name}
            value={chosen.includes(name)}
            onChange={(isOn) =>
              setGrant({ kind, target, chosen: isOn ? [...chosen, name] : chosen.filter((each) => each !== name) })
            }
          />
        ))}
      </div>
      <Check label="May grant these privileges to others" value={isGrantable} onChange={setGrantable} />
      {inSchemas.length > 0 && <p class="muted">The role also needs the usage privilege on the object's schema.</p>}
    </SqlForm>
  );
}

/** Lists what the role may do in the current database, and where each privilege comes from. */
export function Privileges({ role, action }: { role: Role; action: Action }) {
  const grants = useRows<Grant>(grantsSql, { parameters: [role.oid, role.rolsuper] });
  const blanket = useRows<{ name: string; verb: string }>(blanketSql, { parameters: [role.oid, role.rolsuper] });
  const [search, setSearch] = useState("");
  const [isGranting, setGranting] = useState(false);
  const matching = grants.rows?.filter(({ object }) => contains(object, search));
  const rows =
    matching && groupBy(matching, (row) => JSON.stringify([row.kind, row.object, row.column_name, row.grantee, row.grantor]));
  async function revoke({ kind, object, column_name, grantor, is_revocable }: Grant) {
    const statements = [
      ...(is_revocable ? [] : [`set local role ${identifier(grantor)}`]),
      `revoke all${column_name ? ` (${column_name})` : ""} on ${kind} ${object} from ${identifier(role.name)}`,
    ];
    const sql = statements.join(";\n");
    const text = "The role keeps the privileges that it has from other grantors, or through other roles or PUBLIC.";
    if (!(await confirm({ title: `Revoke the privileges on ${object}?`, text, sql, verb: "Revoke privileges" }))) return;
    await action.run((session) => session.transact(statements).then(() => "The privileges were revoked."));
  }
  return (
    <Card
      title="Privileges in this database"
      tools={
        <>
          <Search label="Filter objects" value={search} onChange={setSearch} />
          <button type="button" onClick={() => setGranting(true)}>
            Grant…
          </button>
        </>
      }
    >
      {role.rolsuper && <p class="note">A superuser passes every privilege check, whatever this list says.</p>}
      {blanket.rows?.map(({ name, verb }) => (
        <p key={name} class="note">
          Through {name}, this role may {verb} all tables, whatever this list says.
        </p>
      ))}
      <List
        of={{ rows, error: grants.error }}
        empty="No privileges match."
        fields={[
          { title: "Kind", value: ([row]) => (row.column_name ? "column" : row.kind) },
          { title: "Object", value: ([row]) => (row.column_name ? `${row.object} (${row.column_name})` : row.object) },
          {
            title: "Privileges",
            kind: "wide",
            show: (group) =>
              [...new Set(group.map((row) => row.privilege + (row.is_grantable ? " (may grant)" : "")))].join(", "),
          },
          {
            title: "Source",
            show: ([{ grantee, is_owner, grantor, is_from_owner }]) =>
              grantee === role.name ? (
                <Badge tone="accent">{is_owner ? "owner" : is_from_owner ? "granted" : `granted by ${grantor}`}</Badge>
              ) : (
                <Badge>through {grantee ?? "PUBLIC"}</Badge>
              ),
          },
          {
            title: "Actions",
            kind: "number",
            show: ([row]) =>
              row.grantee === role.name &&
              !row.is_owner && <RowButton text="Revoke" of={`on ${row.object}`} onClick={() => revoke(row)} />,
          },
        ]}
      />
      {isGranting && <GrantForm role={role} onClose={() => setGranting(false)} />}
    </Card>
  );
}
