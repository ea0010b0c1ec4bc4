import { Kafka } from 'kafkajs';
jest.mock('./database');
export const begin = () => new Kafka({}).producer().transaction();
