const UNWORDED_IN_EVENTUALLY =
  'CallExpression[callee.name="eventually"] CallExpression[callee.object.name="assert"][callee.property.name="ok"][arguments.length=1]';

export default {
  meta: { name: 'telltale' },
  rules: {
    'worded-assertions': {
      create: (context) => ({
        [UNWORDED_IN_EVENTUALLY]: (node) =>
          context.report({
            node,
            message:
              'Node parses the source to make a message, which can take minutes, each time that it fails: give one.',
          }),
      }),
    },
  },
};
