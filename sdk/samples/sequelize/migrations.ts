import { type DataType, DataTypes, type QueryInterface } from 'sequelize';
import type { RunnableMigration } from 'umzug';

const { ARRAY, ENUM, INTEGER, JSONB, TEXT } = DataTypes;
const id = { type: INTEGER, primaryKey: true, autoIncrement: true };
const required = (type: DataType) => ({ type, allowNull: false });
const reference = (model: string) => ({ ...required(INTEGER), references: { model, key: 'id' } });

export const migrations: RunnableMigration<QueryInterface>[] = [
  {
    name: '0001-shop',
    async up({ context: schema }) {
      await schema.createTable('artists', { id, name: { ...required(TEXT), unique: true } });
      await schema.createTable('albums', { id, artist_id: reference('artists'), title: required(TEXT) });
      await schema.createTable('tracks', {
        id,
        album_id: { ...reference('albums'), onDelete: 'CASCADE' },
        title: required(TEXT),
        seconds: required(INTEGER),
        medium: required(ENUM('mp3', 'flac', 'vinyl')),
        tags: required(ARRAY(TEXT)),
        extras: required(JSONB),
      });
      await schema.addIndex('tracks', ['album_id']);
      await schema.createTable('customers', { id, name: required(TEXT) });
      await schema.createTable('concerts', { id, tickets: required(INTEGER) });
      await schema.createTable('orders', {
        id,
        customer_id: reference('customers'),
        concert_id: reference('concerts'),
      });
    },
    async down({ context: schema }) {
      for (const table of ['orders', 'concerts', 'customers', 'tracks', 'albums', 'artists']) {
        await schema.dropTable(table);
      }
    },
  },
  {
    name: '0002-country',
    async up({ context: schema }) {
      await schema.addColumn('artists', 'country', TEXT);
      await schema.addIndex('artists', ['country']);
    },
    down: ({ context: schema }) => schema.removeColumn('artists', 'country'),
  },
];
