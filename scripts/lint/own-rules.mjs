const OK_WITHOUT_MESSAGE =
  'CallExpression[callee.name="eventually"] CallExpression[callee.object.name="assert"][callee.property.name="ok"][arguments.length=1]';

export default {
  meta: { name: 'telltale' },
  rules: {
    'plain-properties': {
      create: (context) => ({
        'ObjectExpression > SpreadElement > ObjectExpression': (node) =>
          context.report({ node, message: 'Write these properties directly: this reads like a conditional spread.' }),
      }),
    },
    'worded-assertions': {
      create: (context) => ({
        [OK_WITHOUT_MESSAGE]: (node) =>
          context.report({
            node,
            message:
              'Pass a message: without one, Node parses the source on every failed attempt, which can take minutes.',
          }),
      }),
    },
  },
};
