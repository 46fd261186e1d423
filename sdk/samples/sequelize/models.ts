import { optionsFromUrl } from 'phantomdb/sequelize';
import {
  type CreationOptional,
  DataTypes,
  type InferAttributes,
  type InferCreationAttributes,
  Model,
  type NonAttribute,
  Sequelize,
} from 'sequelize';

export const sequelize = new Sequelize({
  ...optionsFromUrl(process.env.DATABASE_URL ?? ''),
  define: { underscored: true, timestamps: false },
  pool: { max: 8 },
  logging: false,
});

export const MEDIA = ['mp3', 'flac', 'vinyl'] as const;
const { ARRAY, ENUM, INTEGER, JSONB, TEXT } = DataTypes;
const id = { type: INTEGER, primaryKey: true, autoIncrement: true };

export class Artist extends Model<InferAttributes<Artist>, InferCreationAttributes<Artist>> {
  declare id: CreationOptional<number>;
  declare name: string;
  declare country: string | null;
}
Artist.init({ id, name: TEXT, country: TEXT }, { sequelize });

export class Album extends Model<InferAttributes<Album>, InferCreationAttributes<Album>> {
  declare id: CreationOptional<number>;
  declare artistId: number;
  declare title: string;
  declare artist: NonAttribute<Artist>;
  declare tracks: NonAttribute<Track[]>;
}
Album.init({ id, artistId: INTEGER, title: TEXT }, { sequelize });

export class Track extends Model<InferAttributes<Track>, InferCreationAttributes<Track>> {
  declare id: CreationOptional<number>;
  declare albumId: number;
  declare title: string;
  declare seconds: number;
  declare medium: (typeof MEDIA)[number];
  declare tags: string[];
  declare extras: { studio: { city: string } };
}
Track.init(
  { id, albumId: INTEGER, title: TEXT, seconds: INTEGER, medium: ENUM(...MEDIA), tags: ARRAY(TEXT), extras: JSONB },
  { sequelize },
);

export class Customer extends Model<InferAttributes<Customer>, InferCreationAttributes<Customer>> {
  declare id: CreationOptional<number>;
  declare name: string;
}
Customer.init({ id, name: TEXT }, { sequelize });

export class Concert extends Model<InferAttributes<Concert>, InferCreationAttributes<Concert>> {
  declare id: CreationOptional<number>;
  declare tickets: number;
}
Concert.init({ id, tickets: INTEGER }, { sequelize });

export class Order extends Model<InferAttributes<Order>, InferCreationAttributes<Order>> {
  declare id: CreationOptional<number>;
  declare customerId: number;
  declare concertId: number;
}
Order.init({ id, customerId: INTEGER, concertId: INTEGER }, { sequelize });

Album.belongsTo(Artist, { as: 'artist', foreignKey: 'artistId' });
Album.hasMany(Track, { as: 'tracks', foreignKey: 'albumId' });
