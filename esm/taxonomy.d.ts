export * from './taxonomy.cjs';
